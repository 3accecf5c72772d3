#pragma once

#include <cstddef>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

/// Limits of stored fields. Front ends check them before they propose a write,
/// so they do not apply to stored data or to log entries of older versions.
namespace muster {

inline constexpr std::size_t field_bytes_max = 4'096;

/// Returns an error message if `count`, given in `unit`, is above `max`.
inline std::optional<std::string> check_count(std::string_view subject,
                                              std::size_t count,
                                              std::size_t max,
                                              std::string_view unit) {
  if (count <= max)
    return std::nullopt;
  return std::string(subject) + " has " + std::to_string(count) + ' '
         + std::string(unit) + "; reduce it to at most " + std::to_string(max);
}

struct stored_field {
  std::string_view name;
  std::string_view value;
  std::size_t bytes_max = field_bytes_max;
};

/// Returns an error message for the first field that is too long, if any.
inline std::optional<std::string>
check_lengths(std::initializer_list<stored_field> fields) {
  for (const auto& [name, value, bytes_max] : fields)
    if (auto fault = check_count(name, value.size(), bytes_max, "bytes"))
      return fault;
  return std::nullopt;
}

} // namespace muster
