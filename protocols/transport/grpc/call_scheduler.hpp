#pragma once

#include <cstddef>
#include <memory>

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
      : thread_(thread), queue_(rules, capacity) {}

  /// Returns the flow of the stream's connection.
  static flow_ptr flow_of(http2::stream& call);

  /// `try_start` returns whether the call can start now, and otherwise `push`
  /// whether it was queued for `unary_exchange::resume`. `finish` ends a call.
  bool try_start(fair_queue::flow& of, net::io_time now);
  bool push(const flow_ptr& of, const std::shared_ptr<unary_exchange>& call,
            net::io_time now);
  void finish(const flow_ptr& of);

private:
  void post_round(net::io_time now);
  void run_round();

  const net::executor thread_;
  fair_queue queue_;
  net::io_time posted_at_;
  bool is_posted_ = false;
};

} // namespace muster::rpc
