#pragma once

#include <cstdint>

namespace muster {

/// The default limits on the number and size of configs, for namespaces and
/// groups without their own. The values are Nacos' defaults.
struct capacity_rules {
  /// Publishes are refused only if both are true.
  bool is_managed = true;
  bool is_checked = false;
  std::uint32_t cluster_quota = 100'000;
  std::uint32_t group_quota = 200;
  std::uint32_t namespace_quota = 200;
  std::uint32_t bytes_max = 102'400;
  /// Limits for the parts of an aggregated config.
  std::uint32_t parts_max = 10'000;
  std::uint32_t part_bytes_max = 1'024;
};

} // namespace muster
