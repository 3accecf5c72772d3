#include "protocols/transport/grpc/call_scheduler.hpp"

#include <chrono>
#include <string_view>
#include <utility>

#include "protocols/transport/grpc/unary_exchange.hpp"

namespace muster::rpc {

namespace {

/// This keeps a turn near a millisecond.
constexpr std::size_t calls_per_turn = 64;
/// The further calls of a connection count as bulk.
constexpr std::size_t ordinary_calls_max = 16;

using call_kind = common::call_window::call_kind;

} // namespace

call_scheduler::client_ptr call_scheduler::client_of(http2::stream& call) {
  auto& state = call.connection_state();
  if (!state) {
    const std::string_view peer = *call.client();
    const auto address = peer.substr(0, peer.rfind(':'));
    state = std::make_shared<client>(
        client{call_queue::flow(address),
               common::turn_owner_of(address, call.client().get())});
  }
  return std::static_pointer_cast<client>(state);
}

bool call_scheduler::push(const client_ptr& sender,
                          const std::shared_ptr<unary_exchange>& call,
                          net::io_time now) {
  const bool is_queued = queue_.push(sender->flow, call, now);
  request_turn(sender);
  return is_queued;
}

void call_scheduler::finish(const client_ptr& sender) {
  queue_.finish(sender->flow);
  request_turn(sender);
}

common::call_window::ticket call_scheduler::note_arrival(client& sender,
                                                         bool is_small) {
  if (!is_small || sender.ordinary_calls >= ordinary_calls_max)
    return turns_.begin_call(rules_, call_kind::bulk);
  ++sender.ordinary_calls;
  return turns_.begin_call(rules_, call_kind::ordinary);
}

void call_scheduler::note_response(client& sender,
                                   common::call_window::ticket arrival) {
  if (arrival.kind == call_kind::ordinary)
    --sender.ordinary_calls;
  turns_.end_call(arrival);
}

void call_scheduler::request_turn(const client_ptr& sender) {
  if (sender->has_turn || !queue_.is_ready(sender->flow))
    return;
  sender->has_turn = true;
  turns_.add_admitted(sender->owner,
                      [self = shared_from_this(), sender](const auto&) {
                        self->run_turn(sender);
                      });
}

void call_scheduler::run_turn(const client_ptr& sender) {
  const auto now = std::chrono::steady_clock::now();
  for (std::size_t started = 0; started < calls_per_turn;) {
    const auto next = queue_.pop(sender->flow, now);
    if (!next)
      break;
    // Refusals do not count, so that a connection drops its old calls at once.
    started += next->is_refused ? 0 : 1;
    if (next->call)
      static_cast<unary_exchange*>(next->call.get())->resume(next->is_refused);
  }
  sender->has_turn = false;
  request_turn(sender);
}

} // namespace muster::rpc
