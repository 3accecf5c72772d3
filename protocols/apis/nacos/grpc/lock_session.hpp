#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "actors/core/base/clock.hpp"
#include "protocols/frontend/store/locks.hpp"
#include "protocols/frontend/watch/watcher.hpp"

namespace muster::nacos::remote {

class client;
class lock_waiter;

/// Follows the locks that one SDK connection holds or waits for, so that it can
/// notify the waiters and clean up when the connection ends. Raft has the real
/// state, which expires if this node fails. Plain locks are not followed.
///
/// Owned by its client, and used only on the connection's thread.
class lock_session {
public:
  lock_session(client& connection, api::node& node,
               std::shared_ptr<frontend::watch_group> watches);

  /// Completes a client's command before it is proposed. For a thread of the
  /// SDK, it adds the count of holds, so that the command can be applied twice.
  void prepare(pb::LockChange& change);
  /// Takes the outcome. If the owner has joined a queue, it waits for `wait`.
  void record(const pb::LockChange& change,
              const result<frontend::lock_outcome>& outcome, milliseconds wait);
  /// The connection has ended. Its waiters leave their queues. Its locks are
  /// released, unless the client may be on its way to another node.
  void close();

private:
  /// One owner's use of one lock.
  struct claim {
    pb::LockChange change;
    /// What the client believes, which Raft may not share after an error.
    std::uint32_t holds = 0;
    steady_time confirmed_at;
    steady_time forget_at;
    std::weak_ptr<lock_waiter> waiter;
  };

  void forget_expired(steady_time now);

  client& connection_;
  api::node& node_;
  const std::shared_ptr<frontend::watch_group> watches_;
  std::map<std::string, claim> claims_;
  std::size_t next_cleanup_size_ = 0;
};

} // namespace muster::nacos::remote
