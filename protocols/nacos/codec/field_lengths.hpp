#pragma once

#include <cstddef>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

/// Limits of stored fields that Nacos leaves to its database's columns. They
/// apply even if parameter checks are turned off.
namespace muster::nacos {

inline constexpr std::size_t field_bytes_max = 4'096;

struct stored_field {
  std::string_view name;
  std::string_view value;
  std::size_t bytes_max = field_bytes_max;
};

/// The error message for the first field that is too long, if there is one.
inline std::optional<std::string>
check_lengths(std::initializer_list<stored_field> fields) {
  for (const auto& [name, value, bytes_max] : fields)
    if (value.size() > bytes_max)
      return std::string{name} + " has " + std::to_string(value.size())
             + " bytes; reduce it to at most " + std::to_string(bytes_max);
  return std::nullopt;
}

} // namespace muster::nacos
