#pragma once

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
    std::size_t ordinary_calls = 0; ///< in the thread's `call_window`
    bool has_turn = false;          ///< waiting or running
  };
  using client_ptr = std::shared_ptr<client>;

  call_scheduler(const net::executor& thread,
                 const common::overload_rules& rules, std::size_t capacity)
      : queue_(rules, capacity),
        turns_(common::fair_turns::of_loop(thread.context())), rules_(rules) {}

  static client_ptr client_of(http2::stream& call);

  /// `try_start` returns whether the call can start now, and otherwise `push`
  /// whether it was queued for `unary_exchange::resume`. `finish` ends a call.
  bool try_start(client& sender) { return queue_.try_start(sender.flow); }
  bool push(const client_ptr& sender,
            const std::shared_ptr<unary_exchange>& call, net::io_time now);
  void finish(const client_ptr& sender);

  /// Counts a call from its arrival to its response (`common::fair_turns`).
  common::call_window::ticket note_arrival(client& sender, bool is_small);
  void note_response(client& sender, common::call_window::ticket arrival);

private:
  void request_turn(const client_ptr& sender);
  void run_turn(const client_ptr& sender);

  call_queue queue_;
  common::fair_turns& turns_;
  const common::overload_rules rules_;
};

} // namespace muster::rpc
