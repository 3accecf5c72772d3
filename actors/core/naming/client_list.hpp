#pragma once

#include <algorithm>

#include "actors/core/naming/publication.hpp"
#include "actors/core/naming/view.hpp"

namespace muster::naming {

/// Whether clients get the same instances from both views, whichever
/// connections have registered them. The cost follows the number of changes.
inline bool lists_same_instances(const service_view& a, const service_view& b) {
  const auto& x = a.definition;
  const auto& y = b.definition;
  if (x.by_hand != y.by_hand || x.protect_threshold != y.protect_threshold
      || x.selector != y.selector || a.uses_remote != b.uses_remote
      || a.remote != b.remote)
    return false;
  const auto is_listed = [](const hosted_ptr* host, const host_list& in) {
    if (host == nullptr)
      return true;
    const auto& one = **host;
    return std::ranges::any_of(
        hosts_at(in, one.shown->ip, one.shown->port), [&](const auto& other) {
          return other->source == one.source && *other->shown == *one.shown;
        });
  };
  bool is_same = true;
  b.hosts.compare_with(
      a.hosts, stands_before, [&](const hosted_ptr* was, const hosted_ptr* is) {
        if (is_same && !(was && is && *was == *is))
          is_same = is_listed(was, b.hosts) && is_listed(is, a.hosts);
      });
  return is_same;
}

} // namespace muster::naming
