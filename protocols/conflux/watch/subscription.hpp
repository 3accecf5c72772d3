#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/common/calls/actor_bridge.hpp"
#include "protocols/common/calls/io_pool.hpp"
#include "protocols/common/calls/row_news.hpp"
#include "protocols/conflux/door.hpp"
#include "protocols/conflux/watch/hub.hpp"
#include "protocols/frontend/pipeline/access_monitor.hpp"

/// What all ways of watching have in common.
namespace muster::conflux {

/// Tells the hub of releases while the value that comes back lives.
std::shared_ptr<const void> feed_hub(std::shared_ptr<hub> to, api::node& node,
                                     common::io_pool& pool,
                                     const common::listen_to_rows& listen);

/// Of `tenant/app/env/name`.
result<pb::Name> name_of_key(std::string_view key);

/// One stream's watches, with its caller's rights. Used by the connection's
/// thread; node and door outlive it.
class subscription {
public:
  subscription(api::node& node, const door& shared,
               std::shared_ptr<pipeline::access_monitor> access);
  subscription(const subscription&) = delete;
  subscription& operator=(const subscription&) = delete;
  ~subscription() { access_->require({}); }

  /// All of them, or none. They are in place when this has ended.
  awaitable<result<void>> add(std::vector<std::string> keys);
  void remove(std::span<const std::string> keys) { place_.remove(keys); }

  std::vector<notice_ptr> take() { return place_.take(); }
  /// Else why the stream has to end: the node stops, or the caller has lost a
  /// right. Asked after each `take`, before anything is told.
  result<void> may_go_on();

  /// Ends when there may be something to take, and after `longest`. `client`
  /// may be null.
  awaitable<void> wait(milliseconds longest, http::client_link* client);
  void wake() { news_->wake(); }

private:
  result<void> may_read_keys(const access::caller& who);

  api::node& node_;
  const door& shared_;
  const std::shared_ptr<pipeline::access_monitor> access_;
  const std::shared_ptr<common::actor_bridge::inbox> news_;
  hub::watcher place_;
};

} // namespace muster::conflux
