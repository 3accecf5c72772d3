#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "protocols/common/calls/actor_bridge.hpp"
#include "protocols/common/calls/node_calls.hpp"

namespace muster::common {

/// Registers `inbox` for changes of these configs, at their groups' actors. All
/// are registered when this returns; compare only then.
awaitable<result<void>> watch_configs(asker by, actor_bridge::inbox& inbox,
                                      std::span<const key_view> keys);

/// Finds out which of several configs are not what a client has, and waits for
/// that: what long polls and blocking queries are made of. One for each
/// request, on its thread; all that it was given must outlive it.
class config_wait {
public:
  /// Whether the client would now get something else for the item; null: there
  /// is no such config. With many items, a worker thread may call it.
  using judge = std::function<bool(std::size_t item, const config_snapshot*)>;
  /// Numbers of items.
  using items = std::vector<std::size_t>;

  config_wait(asker by, http::client_link& client, std::vector<key_view> keys,
              judge differs)
      : by_(by), client_(client), keys_(std::move(keys)),
        differs_(std::move(differs)) {}

  /// All that differ now.
  awaitable<result<items>> compare();
  /// Waits until one differs, `until` passes, the client goes or the node
  /// stops; nothing in the latter cases. A change that comes while others are
  /// held is told alone.
  awaitable<result<items>> hold(steady_time until);

private:
  awaitable<result<bool>> differs(std::size_t item);
  awaitable<result<items>> compare_here();
  awaitable<result<items>> compare_in_worker();
  awaitable<result<void>> watch();
  awaitable<result<items>> look_again();
  awaitable<result<items>>
  compare_fired(std::vector<std::shared_ptr<const api::config_fired>> fired);

  const asker by_;
  http::client_link& client_;
  const std::vector<key_view> keys_;
  const judge differs_;
  std::unique_ptr<actor_bridge::inbox> inbox_;
  bool over_ = false; ///< a wait ended without any news
};

} // namespace muster::common
