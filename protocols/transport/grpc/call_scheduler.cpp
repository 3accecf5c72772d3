#include "protocols/transport/grpc/call_scheduler.hpp"

#include <algorithm>
#include <chrono>
#include <string_view>
#include <utility>

#include <boost/asio/post.hpp>

#include "protocols/transport/grpc/unary_exchange.hpp"

namespace muster::rpc {

namespace {

/// The limits on how long queued calls are started before the next poll. A poll
/// reports only 128 sockets, so a health check can wait for several slices.
constexpr milliseconds shortest_slice{5};
constexpr milliseconds longest_slice{40};

} // namespace

call_scheduler::flow_ptr call_scheduler::flow_of(http2::stream& call) {
  auto& state = call.connection_state();
  if (!state) {
    const std::string_view peer = *call.client();
    state = std::make_shared<fair_queue::flow>(peer.substr(0, peer.rfind(':')));
  }
  return std::static_pointer_cast<fair_queue::flow>(state);
}

bool call_scheduler::try_start(fair_queue::flow& of, net::io_time now) {
  post_round(now);
  return queue_.try_start(of);
}

bool call_scheduler::push(const flow_ptr& of,
                          const std::shared_ptr<unary_exchange>& call,
                          net::io_time now) {
  post_round(now);
  return queue_.push(of, call, now);
}

void call_scheduler::finish(const flow_ptr& of) {
  queue_.finish(of);
  if (!is_posted_ && queue_.has_ready())
    post_round(std::chrono::steady_clock::now());
}

void call_scheduler::post_round(net::io_time now) {
  if (std::exchange(is_posted_, true))
    return;
  posted_at_ = now;
  boost::asio::post(thread_, [me = shared_from_this()] { me->run_round(); });
}

void call_scheduler::run_round() {
  queue_.begin_round();
  is_posted_ = queue_.has_ready();
  if (!is_posted_)
    return;
  auto now = std::chrono::steady_clock::now();
  // The queue gets as much time as the rest of the loop took. Otherwise a flood
  // would leave the thread no time for anything but reading it.
  const auto until = now
                     + std::clamp<fair_queue::duration>(
                         now - posted_at_, shortest_slice, longest_slice);
  for (; now < until; now = std::chrono::steady_clock::now()) {
    const auto next = queue_.pop(now);
    if (!next)
      break;
    if (next->call)
      static_cast<unary_exchange*>(next->call.get())->resume(next->is_refused);
  }
  // The next round comes after the responses that this one has produced.
  is_posted_ = false;
  if (queue_.has_ready())
    post_round(now);
}

} // namespace muster::rpc
