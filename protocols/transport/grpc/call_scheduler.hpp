#pragma once

#include <algorithm>
#include <cstddef>
#include <memory>

#include "protocols/base/async/fair_turns.hpp"
#include "protocols/transport/grpc/fair_queue.hpp"
#include "protocols/transport/http2/stream.hpp"

namespace muster::rpc {

class unary_exchange;

/// Keeps a busy connection from delaying the others on its thread: it queues
/// unary gRPC calls by connection, starts them in turns, and rejects the excess
/// under overload. All sockets are read between turns, so that calls wait in
/// this queue and not in socket buffers. Only that thread may use it.
class call_scheduler : public std::enable_shared_from_this<call_scheduler> {
public:
  using flow_ptr = std::shared_ptr<fair_queue::flow>;

  call_scheduler(net::executor thread, const common::overload_rules& rules,
                 std::size_t capacity)
      : thread_(thread), queue_(rules, capacity),
        turns_(common::fair_turns::of_loop(thread.context())),
        unfinished_max_(2 * std::max(rules.calls, fewest_unfinished)) {}

  /// Returns the flow of the stream's connection.
  static flow_ptr flow_of(http2::stream& call);

  /// `try_start` returns whether the call can start now, and otherwise `push`
  /// whether it was queued for `unary_exchange::resume`. `finish` ends a call.
  bool try_start(fair_queue::flow& of, net::io_time now);
  bool push(const flow_ptr& of, const std::shared_ptr<unary_exchange>& call,
            net::io_time now);
  void finish(const flow_ptr& of);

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

  void post_round(net::io_time now);
  void run_round();

  const net::executor thread_;
  fair_queue queue_;
  common::fair_turns& turns_;
  const std::size_t unfinished_max_;
  net::io_time posted_at_;
  bool is_posted_ = false;
};

} // namespace muster::rpc
