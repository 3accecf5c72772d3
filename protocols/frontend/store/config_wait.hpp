#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "protocols/base/async/actor_bridge.hpp"
#include "protocols/frontend/store/node_calls.hpp"

namespace muster::common {

/// Subscribes `inbox` to changes of these configs at their group actors.
/// Compare the configs only after this returns with all subscriptions active.
awaitable<result<void>> watch_configs(call_scope by, actor_bridge::inbox& inbox,
                                      std::span<const key_view> keys);

/// Finds the configs that differ from a client's copies, or waits for one to
/// differ, for long polls and blocking queries. Each request has its own, used
/// on the request's thread. The constructor's arguments must outlive it.
class config_wait {
public:
  /// Whether the client's copy of the item is out of date. The snapshot is null
  /// for a missing config. With many items, a worker thread may call it.
  using stale_predicate =
      std::function<bool(std::size_t item, const config_snapshot*)>;
  /// Item indexes.
  using items = std::vector<std::size_t>;

  config_wait(call_scope by, http::client_link& client,
              std::vector<key_view> keys, stale_predicate differs)
      : by_(by), client_(client), keys_(std::move(keys)),
        differs_(std::move(differs)) {}

  /// Returns the items that differ now.
  awaitable<result<items>> compare();
  /// Waits until an item differs. Returns no items if `until` passes, the
  /// client disconnects or the node stops first. A change that arrives while
  /// other items are being watched is reported on its own.
  awaitable<result<items>> hold(steady_time until);

private:
  awaitable<result<bool>> differs(std::size_t item);
  awaitable<result<items>> compare_here();
  awaitable<result<items>> compare_in_worker();
  awaitable<result<void>> watch();
  awaitable<result<items>> recheck();
  awaitable<result<items>>
  compare_fired(std::vector<std::shared_ptr<const api::config_fired>> fired);

  const call_scope by_;
  http::client_link& client_;
  const std::vector<key_view> keys_;
  const stale_predicate differs_;
  std::unique_ptr<actor_bridge::inbox> inbox_;
  bool over_ = false; ///< a wait ended without an event
};

} // namespace muster::common
