#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/catalog/merged_snapshot.hpp"
#include "muster/query.pb.h"

namespace muster::catalog {

/// Merges Nacos service instances into the Consul catalog (`merged_snapshot`),
/// at a cost proportional to the changes. No I/O; not thread-safe.
class merger {
public:
  /// `tags` are added to every service instance.
  explicit merger(std::vector<std::string> tags);

  /// Records the view of a service; null removes it.
  void see(const service_key& key, naming::service_view_ptr view);

  /// Merges the recorded views and `stored`, to which the rows in `changed` led
  /// from the last stored snapshot. Returns the groups whose stamps changed.
  std::vector<std::string> merge(const table_snapshot_ptr& stored,
                                 const pb::Rows& changed, wall_time now);

  /// Never null.
  const merged_snapshot_ptr& merged() const noexcept { return merged_; }

private:
  friend class merge_round;
  using view_map = std::map<service_key, naming::service_view_ptr>;

  bool adds_something(const service_key& key,
                      const naming::service_view_ptr& view);

  merged_snapshot_ptr merged_;
  /// The views since the last merge, by their catalog names in lower case.
  std::map<std::string, view_map> seen_;
  /// The last view of large services that add nothing to the catalog.
  view_map idle_views_;
  /// The groups to which services no longer contribute, and when they revert to
  /// the stored indexes.
  std::map<std::string, wall_time> expiry_of_;
  std::set<std::pair<wall_time, std::string>> expiries_;
};

} // namespace muster::catalog
