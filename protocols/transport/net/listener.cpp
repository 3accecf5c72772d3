#include "protocols/transport/net/listener.hpp"

#include <cerrno>
#include <exception>
#include <utility>

#include <fcntl.h>
#include <unistd.h>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>

namespace muster::net {

namespace {

using reuse_port =
    asio::detail::socket_option::boolean<SOL_SOCKET, SO_REUSEPORT>;

/// How long accepting pauses when the process has no file descriptors left.
constexpr milliseconds accept_pause{100};
/// As many as the sockets that one poll of an event loop reports.
constexpr int accepts_per_round = 128;
/// How often, and at what interval, binding a port in use is retried.
constexpr int port_tries = 20;
constexpr milliseconds port_retry{50};

/// A listener on `::` sees an IPv4 client as `::ffff:a.b.c.d`, which would
/// match no rule that names the client.
std::string client_address(const tcp::endpoint& peer) {
  const auto address = peer.address();
  return address.is_v6() && address.to_v6().is_v4_mapped()
             ? asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6())
                   .to_string()
             : address.to_string();
}

error cannot_listen(const std::string& address, std::uint16_t port,
                    const boost::system::error_code& ec) {
  return {errc::failed_precondition, "cannot listen on " + address + " port "
                                         + std::to_string(port) + ": "
                                         + ec.message()};
}

/// SO_REUSEPORT would let a second process share the port unnoticed, so check
/// first that it is free. This uses an idle io_context, because a closed socket
/// that epoll is waiting on stays open until that thread wakes up.
boost::system::error_code probe(tcp::endpoint where) {
  boost::system::error_code ec;
  if (where.port() == 0)
    return ec;
  asio::io_context idle;
  tcp_acceptor acceptor(idle);
  if (acceptor.open(where.protocol(), ec))
    return ec;
  acceptor.set_option(tcp::acceptor::reuse_address(true), ec);
  return ec ? ec : acceptor.bind(where, ec);
}

boost::system::error_code listen(tcp_acceptor& acceptor, tcp::endpoint where) {
  boost::system::error_code ec;
  if (acceptor.open(where.protocol(), ec)
      || acceptor.set_option(tcp::acceptor::reuse_address(true), ec)
      || acceptor.set_option(reuse_port(true), ec) || acceptor.bind(where, ec))
    return ec;
  return acceptor.listen(asio::socket_base::max_listen_connections, ec);
}

/// Opens a socket for every thread of the pool, or none on error.
boost::system::error_code listen_all(common::io_pool& pool, tcp::endpoint where,
                                     std::vector<tcp_acceptor>& out) {
  auto ec = probe(where);
  for (std::size_t i = 0; !ec && i < pool.size(); ++i) {
    auto& acceptor = out.emplace_back(pool.io(i));
    ec = listen(acceptor, where);
    // With port 0, the first socket picks a port and the others share it.
    if (!ec)
      where.port(acceptor.local_endpoint().port());
  }
  if (ec)
    out.clear();
  return ec;
}

/// Connections of a killed predecessor can hold the port for a moment.
boost::system::error_code listen_patiently(common::io_pool& pool,
                                           tcp::endpoint where,
                                           std::vector<tcp_acceptor>& out) {
  asio::io_context waiting;
  for (int tries = port_tries;; --tries) {
    const auto ec = listen_all(pool, where, out);
    if (ec != asio::error::address_in_use || tries == 1)
      return ec;
    asio::steady_timer(waiting, port_retry).wait();
  }
}

} // namespace

/// One thread's acceptor. It lives as long as its coroutine.
class listener::accept_loop : public std::enable_shared_from_this<accept_loop> {
public:
  accept_loop(common::io_pool& pool, std::size_t thread, tcp_acceptor acceptor,
              std::shared_ptr<admission> connection_slots, bool is_unix = false)
      : pool_(pool), thread_(thread), acceptor_(std::move(acceptor)),
        connection_slots_(std::move(connection_slots)), is_unix_(is_unix) {}

  void start(const listener_events& events) {
    events_ = events;
    pool_.spawn(thread_,
                [me = shared_from_this()] { return me->accept_all(); });
  }

  void close() {
    asio::post(pool_.io(thread_), [me = shared_from_this()] {
      me->closed_ = true;
      boost::system::error_code ignored;
      me->acceptor_.close(ignored);
    });
  }

private:
  asio::awaitable<void> accept_all() {
    boost::system::error_code ec;
    const bool never_blocks = !acceptor_.non_blocking(true, ec);
    while (!closed_) {
      auto socket = co_await acceptor_.async_accept(
          asio::redirect_error(asio::use_awaitable, ec));
      if (!ec) {
        admit(std::move(socket));
        if (never_blocks)
          accept_waiting();
      } else if (!closed_) {
        timer pause(pool_.io(thread_).get_executor(), accept_pause);
        co_await pause.async_wait(
            asio::redirect_error(asio::use_awaitable, ec));
      }
    }
  }

  /// An asynchronous accept completes once per round of the event loop. On a
  /// busy loop, that would leave health checks and heartbeats in the backlog.
  void accept_waiting() {
    for (int count = 1; count < accepts_per_round; ++count) {
      boost::system::error_code ec;
      auto socket = acceptor_.accept(ec);
      if (ec)
        return;
      admit(std::move(socket));
    }
  }

  void admit(tcp_socket socket) {
    boost::system::error_code ec;
    const auto peer = is_unix_ ? tcp::endpoint{} : socket.remote_endpoint(ec);
    if (ec || closed_)
      return; // the peer or the listener has closed
    try {
      if (auto place = connection_slots_->take(
              is_unix_ ? std::string(unix_peer) : client_address(peer))) {
        if (!is_unix_)
          socket.set_option(tcp::no_delay(true), ec);
        events_.welcome(thread_, std::move(socket), std::move(*place));
        return;
      }
    } catch (const std::exception&) { // out of memory
    }
    events_.refuse(socket);
  }

  common::io_pool& pool_;
  const std::size_t thread_;
  tcp_acceptor acceptor_;
  const std::shared_ptr<admission> connection_slots_;
  const bool is_unix_;
  listener_events events_;
  bool closed_ = false;
};

listener::listener(std::vector<std::shared_ptr<accept_loop>> accept_loops,
                   std::uint16_t port)
    : accept_loops_(std::move(accept_loops)), port_(port) {}

listener::~listener() {
  close();
}

result<std::unique_ptr<listener>>
listener::open(common::io_pool& pool, const std::string& address,
               std::uint16_t port,
               std::shared_ptr<admission> connection_slots) {
  boost::system::error_code ec;
  const auto where = asio::ip::make_address(address, ec);
  std::vector<tcp_acceptor> acceptors;
  if (!ec)
    ec = listen_patiently(pool, {where, port}, acceptors);
  if (ec)
    return std::unexpected(cannot_listen(address, port, ec));
  port = acceptors.front().local_endpoint().port();
  std::vector<std::shared_ptr<accept_loop>> accept_loops;
  accept_loops.reserve(acceptors.size());
  for (std::size_t i = 0; i < acceptors.size(); ++i)
    accept_loops.push_back(std::make_shared<accept_loop>(
        pool, i, std::move(acceptors[i]), connection_slots));
  return std::unique_ptr<listener>(new listener(std::move(accept_loops), port));
}

result<std::unique_ptr<listener>>
listener::open_unix(common::io_pool& pool, const std::string& path, mode_t mode,
                    const std::shared_ptr<admission>& connection_slots) {
  auto file = std::make_unique<unix_socket>();
  MUSTER_TRY(file->listen(path, mode));
  // Unix sockets have no SO_REUSEPORT, so all threads accept from one socket.
  std::vector<std::shared_ptr<accept_loop>> threads;
  for (std::size_t i = 0; i < pool.size(); ++i) {
    tcp_acceptor acceptor(pool.io(i));
    boost::system::error_code ec;
    const int copy = ::fcntl(file->descriptor(), F_DUPFD_CLOEXEC, 0);
    if (copy < 0)
      ec.assign(errno, boost::system::system_category());
    else if (acceptor.assign(tcp::v4(), copy, ec))
      ::close(copy);
    if (ec)
      return fail(errc::failed_precondition, "cannot listen on the Unix socket "
                                                 + path + ": " + ec.message());
    threads.push_back(std::make_shared<accept_loop>(
        pool, i, std::move(acceptor), connection_slots, true));
  }
  std::unique_ptr<listener> out(new listener(std::move(threads), 0));
  out->file_ = std::move(file);
  return out;
}

void listener::start(listener_events events) {
  for (const auto& each : accept_loops_)
    each->start(events);
}

void listener::close() {
  for (const auto& each : std::exchange(accept_loops_, {}))
    each->close();
  file_.reset();
}

} // namespace muster::net
