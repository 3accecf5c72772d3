#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string_view>

#include "protocols/base/async/running_clock.hpp"
#include "protocols/base/limits/overload.hpp"

namespace muster::rpc {

/// Decides which unary calls of one thread start, wait or are refused.
///
/// Addresses get equal shares of the thread, and so do the connections of an
/// address (start-time fair queueing). A connection's calls start in their
/// order. Overload is a state of one connection and ends with its queue, so it
/// neither outlasts the load nor spreads to other clients.
///
/// Invariants:
/// - A flow is in `ready_` at most once, and only while it has queued calls.
/// - Any other flow with queued calls has one in progress, so `finish` will
///   schedule it.
///
/// The caller supplies the time. The class is not thread-safe.
class fair_queue {
public:
  using time_point = std::chrono::steady_clock::time_point;
  using duration = time_point::duration;

  /// The state of one connection.
  class flow {
  public:
    explicit flow(std::string_view address);

  private:
    friend fair_queue;
    struct entry {
      std::weak_ptr<void> call;
      duration since;
    };

    std::size_t bucket_;
    std::size_t running_ = 0;
    std::list<entry> waiting_;
    duration backlog_since_{};
    std::uint64_t tag_ = 0; ///< the virtual time of its next turn
    bool is_active_ = false;
    bool is_scheduled_ = false;
    bool is_overloaded_ = false; ///< a call of this backlog has waited too long
  };

  struct turn {
    std::shared_ptr<void> call; ///< null if it was destroyed while it waited
    bool is_refused = false;
  };

  /// `capacity` is the thread's part of the port's limit on calls. With that
  /// many queued, only connections below their share of it can add more.
  fair_queue(const common::overload_rules& rules, std::size_t capacity);

  /// Returns true if a new call can start at once. It is then in progress.
  bool try_start(flow& of);
  /// Queues a call that cannot start. Returns false if there is no room, or if
  /// the connection is overloaded and its queue is still long.
  bool push(const std::shared_ptr<flow>& of, std::weak_ptr<void> call,
            time_point now);
  /// Takes the next call. It is in progress, unless it is refused or null.
  std::optional<turn> pop(time_point now);
  /// Reports the end of a call that was in progress.
  void finish(const std::shared_ptr<flow>& of);
  /// Reports that the event loop has polled its sockets.
  void begin_round() noexcept { started_in_round_ = 0; }

  /// Whether `pop` would return a call.
  bool has_ready() const noexcept { return !ready_.empty(); }

private:
  /// Addresses with equal hashes share a bucket, which needs no cleanup.
  static constexpr std::size_t buckets = 1'024;

  void set_active(flow& of, bool is_active);
  std::size_t share_of(const flow& of, std::size_t total) const;
  bool has_room(const flow& of) const;
  void update(const std::shared_ptr<flow>& of);

  common::overload_rules rules_;
  const std::size_t capacity_;
  /// The flows whose first call can start, by tag.
  std::multimap<std::uint64_t, std::shared_ptr<flow>> ready_;
  std::uint64_t virtual_time_ = 0;
  /// Counts the flows that have calls, for each address.
  std::array<std::uint32_t, buckets> active_flows_{};
  std::size_t active_addresses_ = 0;
  std::size_t running_ = 0;
  std::size_t waiting_ = 0;
  std::size_t started_in_round_ = 0;
  common::running_clock clock_;
};

} // namespace muster::rpc
