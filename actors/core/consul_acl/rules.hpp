#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/result.hpp"
#include "actors/core/consul_acl/resources.hpp"

/// Parses and formats the rules of Consul ACL policies.
namespace muster::consul::acl {

/// A policy's rule for one resource, or for all with a common prefix.
struct rule {
  kind of = kind::key;
  bool is_prefix = false;
  std::string name = {}; ///< empty for kinds without names
  level allows = level::none;
  /// The level for intentions to a service or identity. With `level::none`, it
  /// is derived from `allows`.
  level intentions = level::none;
  bool operator==(const rule&) const = default;
};

inline constexpr std::size_t rules_bytes_max = 512 << 10;

/// Parses a policy's `Rules` from HCL or JSON and keeps their order. Unknown
/// blocks and values are ignored. Errors are `invalid_argument` with Consul's
/// text, which names the position or the rule.
result<std::vector<rule>> read_rules(std::string_view text);

/// Formats the rules as HCL, each preceded by a newline, as Consul does for the
/// rules that it generates.
std::string to_text(std::span<const rule> rules);

} // namespace muster::consul::acl
