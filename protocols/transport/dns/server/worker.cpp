#include "protocols/transport/dns/server/worker.hpp"

#include <chrono>
#include <cstring>
#include <exception>
#include <utility>
#include <vector>

#include <boost/asio/read.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>

#include "actors/core/base/network.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/base/async/own_instances.hpp"
#include "protocols/transport/dns/server/framing.hpp"
#include "protocols/transport/dns/server/spans.hpp"

namespace muster::dns {

namespace {

namespace asio = boost::asio;
using asio::awaitable;
using boost::system::error_code;

/// The most datagrams handled before yielding to other ports' requests.
constexpr int slice = 64;
/// Limits on the datagrams that wait for the catalog. Others are answered from
/// the snapshot as it is.
constexpr std::size_t waiting_max = 1'024;
constexpr std::size_t waiting_bytes_max = 1'500;
constexpr common::rule_number rule = 0;

auto errors_to(error_code& ec) {
  return asio::redirect_error(asio::use_awaitable, ec);
}

/// A dual-stack socket reports IPv4 clients as mapped IPv6 addresses.
ip_address address_of(const asio::ip::address& sender) {
  ip_address out{.v6 = sender.is_v6() && !sender.to_v6().is_v4_mapped()};
  const auto bytes =
      (sender.is_v6()
           ? sender.to_v6()
           : asio::ip::make_address_v6(asio::ip::v4_mapped, sender.to_v4()))
          .to_bytes();
  std::memcpy(out.bytes.data(), &bytes[bytes.size() - out.size()], out.size());
  return out;
}

ip_address address_of(const envelope& about) {
  asio::ip::udp::endpoint sender;
  std::memcpy(sender.data(), &about.from, sender.capacity());
  return address_of(sender.address());
}

} // namespace

response worker::respond(std::string_view message, transport by,
                         const ip_address& sender) {
  const auto now = std::chrono::duration_cast<std::chrono::seconds>(
      core_->node.time().wall().time_since_epoch());
  auto out =
      responder_.respond(message, by, static_cast<std::uint32_t>(now.count()),
                         api::is_closed_to_stale_reads(core_->node), sender);
  if (out.open)
    return out;
  if (out.bytes.empty())
    core_->counted->lost(thread_, dropped::no_request);
  else
    core_->counted->answered(thread_, out.product, by, out.code);
  return out;
}

// -- datagrams ----------------------------------------------------------------

awaitable<void> worker::serve_datagrams() {
  while (!closed_) {
    error_code ec;
    co_await socket_.async_wait(datagram_socket::wait_read, errors_to(ec));
    bool more = !closed_;
    for (int i = 0; i < slice && more; ++i) {
      try {
        more = answer_one();
      } catch (const std::exception&) { // out of memory for this datagram
        core_->counted->lost(thread_, dropped::not_sent);
      }
    }
  }
}

bool worker::answer_one() {
  envelope from;
  const auto size = take_datagram(socket_, received_, from);
  if (size < 0)
    return false;
  if (core_->per_address.count != 0
      && core_->limiter.take(rule, network_of(from.address()),
                             core_->per_address, core_->node.time().steady())
             != milliseconds{0}) {
    core_->counted->lost(thread_, dropped::too_many);
    return true;
  }
  const std::string_view message(received_.data(),
                                 static_cast<std::size_t>(size));
  if (common::lacks_own_instances(core_->node) && waiting_count_ < waiting_max
      && message.size() <= waiting_bytes_max) {
    common::io_pool::spawn_here(
        [me = shared_from_this(), copy = std::string(message), from]() mutable {
          return me->answer_when_current(std::move(copy), from);
        });
    ++waiting_count_;
  } else {
    answer_datagram(message, from);
  }
  return true;
}

awaitable<void> worker::answer_when_current(std::string message,
                                            envelope from) {
  co_await common::await_own_instances(core_->node);
  --waiting_count_;
  if (!closed_)
    answer_datagram(message, from);
}

void worker::answer_datagram(std::string_view message, const envelope& from) {
  const auto sender = address_of(from);
  auto traced = begin_span(message, transport::datagram, sender);
  auto answer = respond(message, transport::datagram, sender);
  if (answer.open) {
    common::io_pool::spawn_here(
        [me = shared_from_this(), message = std::string(message), from,
         span = std::make_shared<trace::span>(std::move(traced)),
         open = std::make_shared<std::unique_ptr<upstream_query>>(
             std::move(answer.open))]() mutable -> awaitable<void> {
          return me->complete(std::move(message), from, std::move(*open),
                              std::move(*span));
        });
    return;
  }
  if (!answer.bytes.empty())
    send(answer.bytes, from);
  end_span(traced, answer.bytes);
}

void worker::send(std::string_view subject, const envelope& to) {
  if (!send_datagram(socket_, subject, to))
    core_->counted->lost(thread_, dropped::not_sent);
}

awaitable<void> worker::complete(std::string message, envelope from,
                                 std::unique_ptr<upstream_query> open,
                                 trace::span traced) {
  const auto answer =
      co_await resolve_upstream(std::move(message), std::move(open));
  if (!closed_)
    send(answer, from);
  end_span(traced, answer);
}

awaitable<std::string>
worker::resolve_upstream(std::string message,
                         std::unique_ptr<upstream_query> open) {
  const auto by = open->by;
  if (open->begun) {
    std::vector<record> found;
    if (open->begun->follow)
      found = co_await core_->others.look_up(
          *open->begun->follow, open->from->type(), open->begun->follow_ttl);
    co_await core_->others.resolve_targets(*open->begun);
    core_->counted->answered(thread_, "others", by, outcome::done);
    co_return std::string(
        responder_.finish(std::move(*open), std::move(found)));
  }
  auto answer = co_await core_->others.forward(std::move(message), by);
  core_->counted->answered(thread_, "others", by,
                           answer.empty() ? outcome::failed : outcome::done);
  if (answer.empty())
    answer = responder_.fail(*open);
  co_return answer;
}

// -- connections --------------------------------------------------------------

/// Keeps a connection in the list until its coroutine ends, in any way.
class worker::entered {
public:
  entered(worker& home, session& what) : home_(home), what_(what) {
    home_.sessions_.insert(&what_);
  }
  ~entered() {
    home_.sessions_.erase(&what_);
    what_.timer.cancel();
  }
  entered(const entered&) = delete;
  entered& operator=(const entered&) = delete;

private:
  worker& home_;
  session& what_;
};

void worker::close_after(const std::shared_ptr<session>& what,
                         milliseconds time) {
  what->timer.expires_after(time);
  what->timer.async_wait([what](error_code stopped) {
    error_code ignored;
    if (!stopped)
      what->socket.close(ignored);
  });
}

awaitable<std::string> worker::answer_stream(std::string message,
                                             ip_address sender) {
  if (common::lacks_own_instances(core_->node))
    co_await common::await_own_instances(core_->node);
  auto traced = begin_span(message, transport::stream, sender);
  auto answer = respond(message, transport::stream, sender);
  std::string out(answer.bytes);
  if (answer.open)
    out = co_await resolve_upstream(std::move(message), std::move(answer.open));
  end_span(traced, out);
  co_return out;
}

awaitable<void> worker::serve(net::tcp_socket socket,
                              net::admission::place place) {
  static_cast<void>(place); // held until the coroutine ends
  const auto with = std::make_shared<session>(std::move(socket));
  const entered list(*this, *with);
  error_code ec;
  const auto sender = address_of(with->socket.remote_endpoint(ec).address());
  while (!ec && !closed_) {
    close_after(with, core_->idle);
    length_bytes length{};
    co_await asio::async_read(with->socket, asio::buffer(length),
                              errors_to(ec));
    std::string message(ec ? 0 : read_length(length), '\0');
    if (!ec)
      co_await asio::async_read(with->socket, asio::buffer(message),
                                errors_to(ec));
    if (ec)
      break;
    const auto answer = co_await answer_stream(std::move(message), sender);
    if (answer.empty())
      break; // the client does not speak DNS
    const auto framed = with_length(answer);
    close_after(with, core_->idle);
    co_await asio::async_write(with->socket, asio::buffer(framed),
                               errors_to(ec));
  }
}

void worker::close() {
  closed_ = true;
  error_code ignored;
  socket_.close(ignored);
  for (auto* each : sessions_)
    each->socket.close(ignored);
}

} // namespace muster::dns
