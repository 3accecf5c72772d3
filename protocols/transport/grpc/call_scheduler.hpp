#pragma once

#include <algorithm>
#include <cstddef>
#include <memory>

#include "protocols/base/async/fair_turns.hpp"
#include "protocols/transport/grpc/call_queue.hpp"
#include "protocols/transport/http2/stream.hpp"

namespace muster::rpc {

class unary_exchange;

/// Starts the queued unary calls of one thread in their connections' turns,
/// which they share with unread input and HTTP requests. Only that thread may
/// use it.
class call_scheduler : public std::enable_shared_from_this<call_scheduler> {
public:
  /// What the scheduler knows of a connection.
  struct client {
    call_queue::flow flow;
    common::turn_owner owner;
    bool has_turn = false; ///< waiting or running
  };
  using client_ptr = std::shared_ptr<client>;

  call_scheduler(const net::executor& thread,
                 const common::overload_rules& rules, std::size_t capacity)
      : queue_(rules, capacity),
        turns_(common::fair_turns::of_loop(thread.context())),
        unfinished_max_(2 * std::max(rules.calls, fewest_unfinished)) {}

  static client_ptr client_of(http2::stream& call);

  /// `try_start` returns whether the call can start now, and otherwise `push`
  /// whether it was queued for `unary_exchange::resume`. `finish` ends a call.
  bool try_start(client& sender) { return queue_.try_start(sender.flow); }
  bool push(const client_ptr& sender,
            const std::shared_ptr<unary_exchange>& call, net::io_time now);
  void finish(const client_ptr& sender);

  /// Counts a call from its arrival to its response (`common::fair_turns`).
  common::recent_work::ticket note_arrival(net::io_time now) {
    return turns_.begin_call(now, unfinished_max_);
  }
  void note_response(common::recent_work::ticket arrival) {
    turns_.end_call(arrival);
  }

private:
  /// The calls of one connection must not be enough to pause the others.
  static constexpr std::size_t fewest_unfinished = 1'000;

  void request_turn(const client_ptr& sender);
  void run_turn(const client_ptr& sender);

  call_queue queue_;
  common::fair_turns& turns_;
  const std::size_t unfinished_max_;
};

} // namespace muster::rpc
