#include "protocols/transport/dns/server/upstream.hpp"

#include <chrono>
#include <memory>
#include <utility>

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/udp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>

#include "protocols/transport/dns/questions.hpp"
#include "protocols/transport/dns/server/framing.hpp"

namespace muster::dns {

namespace {

namespace asio = boost::asio;
using asio::awaitable;
using asio::ip::tcp;
using asio::ip::udp;
using boost::system::error_code;

/// The most records added for an alias.
constexpr std::size_t followed_max = 5;
/// Additional records are optional, so one response gets at most this many
/// upstream queries, and none starts after this time.
constexpr std::size_t resolved_targets_max = 16;
constexpr milliseconds resolve_targets_time{1'000};

auto use(error_code& ec) {
  return asio::redirect_error(asio::use_awaitable, ec);
}

/// A socket that is closed after a timeout, which cancels any pending
/// operation.
template <class Socket>
class bounded {
public:
  bounded(const asio::any_io_executor& on, milliseconds at_most)
      : socket_(std::make_shared<Socket>(on)), timer_(on, at_most) {
    // The handler shares the socket, because it still runs if the timer fired
    // before this object was destroyed.
    timer_.async_wait([socket = socket_](error_code stopped) {
      error_code ignored;
      if (!stopped)
        socket->close(ignored);
    });
  }
  Socket& operator*() const { return *socket_; }

private:
  const std::shared_ptr<Socket> socket_;
  asio::steady_timer timer_;
};

awaitable<std::string> ask_by_datagram(const resolver& whom,
                                       const std::string& message,
                                       milliseconds timeout) {
  const auto on = co_await asio::this_coro::executor;
  const bounded<udp::socket> owned(on, timeout);
  auto& socket = *owned;
  error_code ec;
  const udp::endpoint to(whom.address, whom.port);
  if (socket.open(to.protocol(), ec) || socket.connect(to, ec))
    co_return std::string{};
  co_await socket.async_send(asio::buffer(message), use(ec));
  std::string got(message_bytes_max, '\0');
  while (!ec) {
    const auto size = co_await socket.async_receive(asio::buffer(got), use(ec));
    const std::string_view answer(got.data(), ec ? 0 : size);
    const auto is = judge(answer, message);
    if (is == verdict::settled)
      co_return std::string(answer);
    if (is == verdict::useless)
      break;
  }
  co_return std::string{};
}

awaitable<std::string> ask_by_stream(const resolver& whom,
                                     const std::string& message,
                                     milliseconds timeout) {
  const auto on = co_await asio::this_coro::executor;
  const bounded<tcp::socket> owned(on, timeout);
  auto& socket = *owned;
  error_code ec;
  const tcp::endpoint to(whom.address, whom.port);
  co_await socket.async_connect(to, use(ec));
  const auto framed = with_length(message);
  if (!ec)
    co_await asio::async_write(socket, asio::buffer(framed), use(ec));
  length_bytes length{};
  if (!ec)
    co_await asio::async_read(socket, asio::buffer(length), use(ec));
  std::string got(ec ? 0 : read_length(length), '\0');
  if (!ec)
    co_await asio::async_read(socket, asio::buffer(got), use(ec));
  if (ec || judge(got, message) != verdict::settled)
    got.clear();
  co_return got;
}

} // namespace

awaitable<std::string> upstream::forward(std::string message, transport by) {
  const common::held_permit place(open_);
  if (!place)
    co_return std::string{};
  const auto id = number_of(message);
  for (const auto& each : settings_.servers) {
    // A fresh random ID and port force an attacker to guess both.
    message = numbered(std::move(message), settings_.draw());
    std::string got;
    if (by == transport::datagram)
      got = co_await ask_by_datagram(each, message, settings_.timeout);
    else
      got = co_await ask_by_stream(each, message, settings_.timeout);
    if (!got.empty())
      co_return numbered(std::move(got), id);
  }
  co_return std::string{};
}

awaitable<std::vector<record>> upstream::look_up(name host, record_type type,
                                                 record::time_to_live ttl) {
  const auto got =
      co_await forward(question_of(host, type), transport::datagram);
  co_return records_in(got, followed_max, ttl);
}

awaitable<void> upstream::resolve_targets(reply& to) {
  using std::chrono::steady_clock;
  const auto until = steady_clock::now() + resolve_targets_time;
  std::size_t count = 0;
  for (const auto& target : to.external_targets) {
    if (++count > resolved_targets_max || steady_clock::now() > until)
      break;
    auto found = co_await look_up(target.host, record_type::a, to.follow_ttl);
    for (auto& each : found)
      to.additional.push_back({std::move(each), target.of});
  }
}

} // namespace muster::dns
