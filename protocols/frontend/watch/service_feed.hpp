#pragma once

#include <cstddef>
#include <limits>
#include <set>
#include <utility>

#include "actors/api/node.hpp"
#include "protocols/frontend/watch/watcher.hpp"

namespace muster::frontend {

/// Collects the services that have changed, for code that follows all of them.
/// Its owner watches `memory_rows::all_service_views()` and passes each change
/// to `note`. It is used on one event loop.
///
/// Invariant: a service that changed after the last `take` is in `changed()`,
/// or a rescan is pending.
class service_feed {
public:
  enum class start { empty, with_rescan };

  /// Above `keys_max` changed services, `note` requests a rescan instead.
  explicit service_feed(
      start state,
      std::size_t keys_max = std::numeric_limits<std::size_t>::max())
      : keys_max_(keys_max), is_rescan_pending_(state == start::with_rescan) {}

  void note(const row_change& change);
  void mark(service_key key) { changed_.insert(std::move(key)); }
  void request_rescan() noexcept { is_rescan_pending_ = true; }

  /// If a rescan is pending, marks the node's services and returns true. The
  /// owner must then check those that it knows, which may have been deleted.
  bool rescan(const api::node& node);

  const std::set<service_key>& changed() const noexcept { return changed_; }
  std::set<service_key> take() { return std::exchange(changed_, {}); }

private:
  const std::size_t keys_max_;
  bool is_rescan_pending_;
  std::set<service_key> changed_;
};

} // namespace muster::frontend
