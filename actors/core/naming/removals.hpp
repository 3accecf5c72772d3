#pragma once

#include <algorithm>
#include <functional>
#include <set>
#include <string>

#include "actors/core/naming/publication.hpp"
#include "actors/core/naming/view.hpp"

namespace muster::naming {

using cluster_names = std::set<std::string, std::less<>>;

/// Returns the service's clusters with an address that took traffic in `before`
/// and must get none in `after`. The cost follows the number of changes.
inline cluster_names clusters_with_removals(const service_view& before,
                                            const service_view& after) {
  const auto takes_traffic = [](const hosted_ptr& host) {
    const auto& shown = *host->shown;
    return shown.healthy && shown.enabled && shown.weight > 0;
  };
  cluster_names out;
  for (const auto list : {&service_view::hosts, &service_view::remote}) {
    const auto visit = [&](const hosted_ptr* was, const hosted_ptr* is) {
      if (was == nullptr || !takes_traffic(*was)
          || (is != nullptr && takes_traffic(*is)))
        return;
      const auto& gone = *(*was)->shown;
      if (std::ranges::none_of(hosts_at(after.*list, gone.ip, gone.port),
                               [&](const hosted_ptr& other) {
                                 return other->shown->cluster == gone.cluster
                                        && takes_traffic(other);
                               }))
        out.emplace(gone.cluster.view());
    };
    (after.*list).compare_with(before.*list, stands_before, visit);
  }
  return out;
}

} // namespace muster::naming
