#pragma once

#include <algorithm>

#include "actors/core/naming/publication.hpp"
#include "actors/core/naming/view.hpp"

namespace muster::naming {

/// Whether two views of a service differ only in that clients have registered
/// the same instances with another node or process. Subscribers then get the
/// same list from both. The cost follows the number of changes.
inline bool only_clients_moved(const service_view& a, const service_view& b) {
  const auto& x = a.definition;
  const auto& y = b.definition;
  if (x.by_hand != y.by_hand || x.protect_threshold != y.protect_threshold
      || a.uses_remote != b.uses_remote || a.remote != b.remote)
    return false;
  const auto owner_of = [](const hosted_instance& host) {
    return host.from ? host.from->owner : node_life{};
  };
  const auto has_twin = [&](const hosted_ptr* host, const host_list& in) {
    if (host == nullptr)
      return true;
    const auto& one = **host;
    return std::ranges::any_of(
        hosts_at(in, one.shown->ip, one.shown->port), [&](const auto& other) {
          return owner_of(*other) != owner_of(one)
                 && other->source == one.source && *other->shown == *one.shown;
        });
  };
  bool has_changed = false;
  bool are_moves = true;
  b.hosts.compare_with(
      a.hosts, stands_before, [&](const hosted_ptr* was, const hosted_ptr* is) {
        if (!are_moves || (was != nullptr && is != nullptr && *was == *is))
          return;
        has_changed = true;
        are_moves = has_twin(was, b.hosts) && has_twin(is, a.hosts);
      });
  return has_changed && are_moves;
}

} // namespace muster::naming
