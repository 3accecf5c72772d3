#pragma once

#include <memory>
#include <string_view>

#include "actors/core/base/clock.hpp"
#include "protocols/frontend/store/locks.hpp"
#include "protocols/frontend/watch/watcher.hpp"

namespace muster::nacos::remote {

class client;

/// Renews an SDK thread's place in a lock's queue, and notifies the thread when
/// it should try again. It gives up the place at the deadline, when the
/// connection ends, or if the thread ignores its notification.
///
/// Owned by its coroutine, which runs on the connection's thread.
class lock_waiter {
public:
  /// `joined` is the command that has put its owner into the queue.
  static std::weak_ptr<lock_waiter>
  start(std::shared_ptr<client> connection, api::node& node,
        std::shared_ptr<frontend::watch_group> watches,
        const pb::LockChange& joined, steady_time deadline);

  /// Ends without giving up the place, because a newer request takes over.
  void stop();
  /// Makes it check its connection.
  void wake() { changes_.wake(); }

private:
  lock_waiter(std::shared_ptr<client> connection, api::node& node,
              std::shared_ptr<frontend::watch_group> watches,
              pb::LockChange joined, steady_time deadline);

  boost::asio::awaitable<void> run();
  boost::asio::awaitable<bool> should_retry();
  frontend::store::async<model::outcome> propose(pb::LockChange::Kind kind);
  bool is_waiting() const;
  void notify(std::string_view event);

  const std::shared_ptr<client> connection_;
  api::node& node_;
  pb::LockChange change_;
  const steady_time deadline_;
  frontend::watcher changes_;
  bool is_stopped_ = false;
};

} // namespace muster::nacos::remote
