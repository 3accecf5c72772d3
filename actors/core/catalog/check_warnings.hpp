#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <set>
#include <string>

#include "actors/core/catalog/names.hpp"
#include "actors/core/catalog/table_snapshot.hpp"
#include "actors/core/naming/view.hpp"

namespace muster::catalog {

/// The instances of a service that clients receive although a Consul check
/// warns. Nacos services know only healthy and unhealthy, so this reads the
/// Consul catalog. Immutable, any thread.
class check_warnings {
public:
  /// `stored` may be null.
  check_warnings(const table_snapshot_ptr& stored,
                 const naming::service_view& view) {
    if (!stored || std::ranges::none_of(view.hosts, can_warn))
      return;
    if (const auto found =
            stored->find_service(name_in_catalog(view.key.view())))
      for (const auto& each : found->instances)
        if (status_of(each) == pb::CheckRecord::WARNING)
          ids_.insert(each.on->record->name() + '/' + each.what->id());
    for (const auto& hosted : view.hosts)
      count_ += contains(hosted) ? 1U : 0U;
  }

  bool contains(const naming::hosted_ptr& hosted) const {
    return can_warn(hosted) && ids_.contains(hosted->client_id.view());
  }
  std::size_t count() const noexcept { return count_; }

private:
  static bool can_warn(const naming::hosted_ptr& hosted) {
    return hosted->is_from_catalog() && hosted->shown->healthy
           && hosted->shown->enabled;
  }

  std::set<std::string, std::less<>> ids_;
  std::size_t count_ = 0;
};

} // namespace muster::catalog
