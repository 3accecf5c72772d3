#include "protocols/transport/grpc/server.hpp"

#include <thread>
#include <utility>
#include <vector>

#include <boost/asio/post.hpp>

#include "protocols/base/async/io_pool.hpp"
#include "protocols/transport/grpc/greeter.hpp"
#include "protocols/transport/net/listener.hpp"

namespace muster::rpc {

namespace {

/// For connections to close once they were told to.
constexpr milliseconds abort_time{10'000};

/// Both families for the address that means all, where there are both.
result<std::unique_ptr<net::listener>>
listen(common::io_pool& pool, const server_settings& s,
       const std::shared_ptr<net::admission>& guests) {
  if (s.address == "0.0.0.0")
    if (auto both = net::listener::open(pool, "::", s.port, guests))
      return both;
  return net::listener::open(pool, s.address, s.port, guests);
}

} // namespace

struct server::impl {
  impl(server_settings s, method_table methods, common::io_pool& p)
      : pool(p),
        core(std::make_shared<server_core>(std::move(s), std::move(methods))),
        guests(std::make_shared<net::admission>(
            core->settings.connections_max,
            core->settings.address_connections_max != 0
                ? core->settings.address_connections_max
                : core->settings.connections_max,
            core->settings.may_exceed)) {
    for (std::size_t i = 0; i < pool.size(); ++i)
      threads.push_back(std::make_shared<greeter>(
          core, pool.io(i).get_executor(), pool.size()));
  }

  template <class F>
  void on_all(F f) {
    for (std::size_t i = 0; i < threads.size(); ++i)
      boost::asio::post(pool.io(i), [one = threads[i], f] { f(*one); });
  }

  common::io_pool& pool;
  const std::shared_ptr<server_core> core;
  const std::shared_ptr<net::admission> guests;
  std::vector<std::shared_ptr<greeter>> threads;
  std::unique_ptr<net::listener> port_listener;
};

result<std::unique_ptr<server>> server::start(server_settings settings,
                                              method_table methods,
                                              common::io_pool& pool) {
  auto state =
      std::make_unique<impl>(std::move(settings), std::move(methods), pool);
  auto port_listener = listen(pool, state->core->settings, state->guests);
  if (!port_listener)
    return std::unexpected(std::move(port_listener.error()));
  state->port_listener = std::move(*port_listener);
  state->port_listener->start({.welcome =
                          [&pool, threads = state->threads](
                              std::size_t thread, net::tcp_socket socket,
                              net::admission::place place) {
                            auto rest = threads[thread]->welcome(
                                std::move(socket), std::move(place));
                            if (rest)
                              pool.spawn(thread, std::move(rest));
                          },
                      .refuse =
                          [core = state->core](net::tcp_socket& socket) {
                            if (core->settings.on_dropped)
                              core->settings.on_dropped(peer_text(socket));
                          }});
  return std::unique_ptr<server>(new server(std::move(state)));
}

server::server(std::unique_ptr<impl> state) : impl_(std::move(state)) {}

server::~server() {
  stop(milliseconds{0});
}

std::uint16_t server::port() const noexcept {
  return impl_->port_listener->port();
}

std::size_t server::connections() const noexcept {
  return impl_->guests->in_use();
}

void server::stop(milliseconds grace) {
  if (impl_->threads.empty())
    return;
  impl_->port_listener->close();
  impl_->on_all([](greeter& one) { one.drain(); });
  if (!impl_->guests->wait_empty(grace)) {
    impl_->on_all([](greeter& one) { one.abort(); });
    impl_->guests->wait_empty(abort_time);
  }
  impl_->threads.clear();
  impl_->core->is_stopped = true;
  while (impl_->core->posting != 0)
    std::this_thread::yield();
}

} // namespace muster::rpc
