#include "protocols/frontend/http/session.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>

#include <poll.h>

#include <boost/asio/post.hpp>

#include "protocols/transport/net/waiting.hpp"

/// A connection's output, deadlines and shutdown.
namespace muster::http {

using std::chrono::steady_clock;

namespace {

constexpr std::size_t linger_bytes_max = 1 << 20;
constexpr milliseconds linger_time{2000};

} // namespace

// -- writing -----------------------------------------------------------------

/// Sends without blocking. `tail` follows the buffered output, and is advanced
/// past the bytes that were sent.
session::sent session::send_some(std::string_view& tail) {
  auto& out = scratch_->out;
  for (;;) {
    iovec parts[2] = {
        {out.data() + out_sent_, out.size() - out_sent_},
        {const_cast<char*>(tail.data()), tail.size()},
    };
    const auto [step, bytes] =
        stream_.write({parts, tail.empty() ? std::size_t{1} : 2});
    if (step == net::io_step::wants_write)
      return sent::some;
    if (step != net::io_step::done)
      return sent::broken;
    unsent_.sent(bytes);
    const auto of_out = std::min(bytes, parts[0].iov_len);
    out_sent_ += of_out;
    tail.remove_prefix(bytes - of_out);
    if (out_sent_ == out.size() && tail.empty()) {
      out.clear();
      out_sent_ = 0;
      return sent::all;
    }
  }
}

/// Sends the rest. Returns false if the client disconnected or stopped reading.
asio::awaitable<bool> session::send_rest(std::string_view tail,
                                         const response* tail_of) {
  const auto left = [&] {
    return scratch_->out.size() - out_sent_ + tail.size();
  };
  const auto timeout = worker_->core().settings.limits.write_timeout;
  phase_ = phase::writing;
  charge_unsent(tail_of);
  for (auto before = left() + 1;;) {
    if (left() < before)
      deadline_ = steady_clock::now() + timeout;
    before = left();
    boost::system::error_code ec;
    co_await net::wait_for(stream_.socket(), tcp_socket::wait_write, ec);
    const auto state = ec || timed_out_ ? sent::broken : send_some(tail);
    if (state == sent::some)
      continue;
    unsent_.release();
    if (state == sent::broken)
      co_return false;
    break;
  }
  phase_ = phase::handling;
  deadline_ = io_time::max();
  co_return true;
}

/// Counts what stays in memory until the client has read the response.
void session::charge_unsent(const response* tail_of) {
  common::unsent_memory memory;
  memory.add(scratch_->in.capacity() + scratch_->body.capacity()
             + scratch_->out.capacity());
  if (tail_of != nullptr) {
    if (tail_of->rendered)
      memory.add_shared(*tail_of->rendered);
    if (const auto* own = std::get_if<std::string>(&tail_of->body))
      memory.add(own->capacity());
    else if (const auto& shared = std::get<1>(tail_of->body))
      memory.add_shared(*shared);
  }
  unsent_.update(memory.total(), [&memory](common::unsent_memory& into) {
    into = std::move(memory);
  });
}

/// Called on any thread. Pending socket operations fail and end the session.
void session::on_evicted() {
  asio::post(worker_->io(), [weak = weak_from_this()] {
    const auto me = weak.lock();
    if (!me)
      return;
    me->cut_off_ = true;
    // A reset also frees the socket's buffer.
    me->stream_.reset_on_close();
    boost::system::error_code ignored;
    me->stream_.socket().shutdown(tcp_socket::shutdown_both, ignored);
  });
}

/// Closing with unread input would destroy the response in transit (RFC 9112,
/// 9.6), so this shuts down the sending side and drains the input for a while.
asio::awaitable<void> session::linger() {
  boost::system::error_code ec;
  stream_.end();
  phase_ = phase::idle;
  deadline_ = steady_clock::now() + linger_time;
  auto& in = scratch_->in;
  for (std::size_t taken = 0; taken < linger_bytes_max;) {
    co_await net::wait_for(stream_.socket(), tcp_socket::wait_read, ec);
    if (ec || timed_out_ || ending_)
      co_return;
    in.consume(in.size());
    if (const auto step = receive();
        step != net::io_step::done && step != net::io_step::wants_read)
      co_return;
    taken += in.size();
  }
}

// -- deadlines, disconnects and shutdown -------------------------------------

void session::sweep(io_time now) {
  if (now >= deadline_) {
    deadline_ = io_time::max();
    timed_out_ = true;
    boost::system::error_code ignored;
    stream_.socket().cancel(ignored);
  }
  if (bytes_behind_ && closed_by_peer()) {
    bytes_behind_ = false;
    set_gone();
  }
  call_.drop_if_given_up(*this, now);
}

void session::drain() {
  ending_ = true;
  if (phase_ == phase::handling) {
    // Requests other than long polls get their complete response soon.
    if (call_.is_held())
      set_gone();
  } else if (phase_ == phase::idle || phase_ == phase::head) {
    boost::system::error_code ignored;
    stream_.socket().cancel(ignored);
  }
}

void session::abort() {
  ending_ = true;
  boost::system::error_code ignored;
  stream_.socket().close(ignored);
  set_gone();
}

void session::watch_close() {
  if (talks_ || bytes_behind_ || std::exchange(close_watched_, true))
    return;
  // TLS may have taken the next request from the socket already.
  if (stream_.has_pending() && stream_.peek() == net::io_step::done) {
    bytes_behind_ = true;
    return;
  }
  stream_.socket().async_wait(
      tcp_socket::wait_read,
      [self = shared_from_this(),
       number = request_number_](const boost::system::error_code& ec) {
        if (ec || number != self->request_number_)
          return;
        self->close_watched_ = false;
        self->look_for_close();
      });
}

bool session::has_closed() {
  const auto step = stream_.peek();
  return step != net::io_step::done && step != net::io_step::wants_read
         && step != net::io_step::wants_write;
}

void session::look_for_close() {
  const auto step = stream_.peek();
  if (step == net::io_step::done)
    bytes_behind_ = true;
  else if (step == net::io_step::wants_read)
    watch_close();
  else
    set_gone();
}

/// Asks the kernel, because pipelined bytes may precede the end of the stream.
bool session::closed_by_peer() {
  pollfd state{stream_.socket().native_handle(), POLLRDHUP, 0};
  return state.fd < 0 || ::poll(&state, 1, 0) > 0;
}

} // namespace muster::http
