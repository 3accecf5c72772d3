#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <string_view>

#include "protocols/base/async/running_clock.hpp"
#include "protocols/base/limits/overload.hpp"

namespace muster::rpc {

/// Limits the unary calls that one thread has in progress, and keeps the others
/// in a queue for each connection. `common::fair_turns` decides which queue is
/// served next.
///
/// Addresses get equal shares of the limit, and so do the connections of an
/// address. Overload is a state of one connection and ends with its queue, so
/// it neither outlasts the load nor spreads to other clients.
///
/// A flow that has queued calls and is not ready has a call in progress.
///
/// The caller supplies the time. The class is not thread-safe.
class call_queue {
public:
  using time_point = std::chrono::steady_clock::time_point;
  using duration = time_point::duration;

  /// The state of one connection.
  class flow {
  public:
    explicit flow(std::string_view address);

  private:
    friend call_queue;
    struct entry {
      std::weak_ptr<void> call;
      duration since;
    };

    std::size_t bucket_;
    std::size_t running_ = 0;
    std::list<entry> waiting_;
    duration backlog_since_{};
    bool is_active_ = false;
    bool is_overloaded_ = false; ///< a call of this backlog has waited too long
  };

  struct taken_call {
    std::shared_ptr<void> call; ///< null if it was destroyed while it waited
    bool is_refused = false;
  };

  /// `capacity` is the thread's part of the port's limit on calls. With that
  /// many queued, only connections below their share of it can add more.
  call_queue(const common::overload_rules& rules, std::size_t capacity);

  /// Returns true if a new call can start at once. It is then in progress.
  bool try_start(flow& sender);
  /// Queues a call that cannot start. Returns false if there is no room, or if
  /// the connection is overloaded and its queue is still long.
  bool push(flow& sender, std::weak_ptr<void> call, time_point now);
  /// Whether `pop` would return a call.
  bool is_ready(const flow& sender) const;
  /// Takes the oldest call. It is in progress, unless it is refused or null.
  std::optional<taken_call> pop(flow& sender, time_point now);
  /// Reports the end of a call that was in progress.
  void finish(flow& sender);

private:
  /// Addresses with equal hashes share a bucket, which needs no cleanup.
  static constexpr std::size_t buckets = 1'024;

  void count_activity(flow& sender);
  std::size_t share_of(const flow& sender, std::size_t total) const;
  bool has_room(const flow& sender) const;

  common::overload_rules rules_;
  const std::size_t capacity_;
  /// Counts the flows that have calls, for each address.
  std::array<std::uint32_t, buckets> active_flows_{};
  std::size_t active_addresses_ = 0;
  std::size_t running_ = 0;
  std::size_t waiting_ = 0;
  common::running_clock clock_;
};

} // namespace muster::rpc
