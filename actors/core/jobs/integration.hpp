#pragma once

#include <array>
#include <bitset>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace muster::jobs {

/// The features that write to other systems. A restored or recovered cluster
/// suspends them, because its original may still be running. The numbers are
/// stored, so they are never reused.
enum class integration : std::uint8_t {
  federation = 0,
  sql_mirror = 1,
  kubernetes = 2,
  webhooks = 3,
  kafka = 4,
  bridges = 5,
};

/// As `musterctl resume` takes them, by number.
inline constexpr std::array<std::string_view, 6> integration_names{
    "federation", "sql-mirror", "kubernetes", "webhooks", "kafka", "bridges"};

/// Indexed by `bit_of`.
using integration_set = std::bitset<integration_names.size()>;

constexpr std::size_t bit_of(integration feature) {
  return static_cast<std::size_t>(feature);
}

constexpr std::optional<integration> integration_named(std::string_view name) {
  for (std::size_t at = 0; at < integration_names.size(); ++at)
    if (integration_names[at] == name)
      return static_cast<integration>(at);
  return std::nullopt;
}

} // namespace muster::jobs
