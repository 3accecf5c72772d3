#include "protocols/frontend/http/server.hpp"

#include <string_view>
#include <utility>
#include <vector>

#include <sys/socket.h>

#include <boost/asio/post.hpp>

#include "protocols/frontend/http/core.hpp"
#include "protocols/frontend/http/worker.hpp"
#include "protocols/transport/net/listener.hpp"

namespace muster::http {

namespace {

/// Time that connections have to close once they were told to.
constexpr milliseconds abort_wait{1000};

/// Said to whom there is no place for. TLS has not begun then: such a client is
/// cut off without a word.
void say_busy(net::tcp_socket& to) {
  static constexpr std::string_view busy =
      "HTTP/1.1 503 Service Unavailable\r\nConnection: close\r\n"
      "Retry-After: 1\r\nContent-Length: 0\r\n\r\n";
  // Best effort: a full send buffer is not waited for.
  static_cast<void>(::send(to.native_handle(), busy.data(), busy.size(),
                           MSG_NOSIGNAL | MSG_DONTWAIT));
}

} // namespace

struct server::impl {
  std::shared_ptr<server_core> core;
  std::vector<std::shared_ptr<worker>> workers;
  std::vector<std::unique_ptr<net::listener>> listeners;
  std::uint16_t port = 0;
  std::stop_source draining; ///< for local clients

  /// Calls `f` on every worker's thread.
  template <class F>
  void on_all(F f) {
    for (auto& w : workers)
      asio::post(w->io(), [w, f] { f(*w); });
  }
};

server::server(server_settings settings, api::node& node, common::io_pool& pool,
               std::span<const common::product> products,
               std::shared_ptr<common::metrics_registry> metrics)
    : impl_(std::make_unique<impl>()) {
  impl_->core =
      std::make_shared<server_core>(std::move(settings), node, pool, products);
  metrics->add(impl_->core);
  metrics->add(impl_->core->metrics);
  impl_->core->registry = std::move(metrics);
}

server::~server() {
  stop(milliseconds{0});
}

result<void> server::start() {
  const auto& core = impl_->core;
  const auto& s = core->settings;
  std::vector<std::unique_ptr<net::listener>> listeners;
  if (s.listens_on_tcp) {
    auto opened = net::listener::open(core->pool, s.bind, s.port, core->guests);
    if (!opened)
      return std::unexpected(std::move(opened.error()));
    impl_->port = listeners.emplace_back(std::move(*opened))->port();
  }
  if (!s.socket_path.empty()) {
    auto opened = net::listener::open_unix(core->pool, s.socket_path,
                                           s.socket_mode, core->guests);
    if (!opened)
      return std::unexpected(std::move(opened.error()));
    listeners.push_back(std::move(*opened));
  }
  impl_->listeners = std::move(listeners);
  for (std::size_t i = 0; i < core->pool.size(); ++i)
    impl_->workers.push_back(std::make_shared<worker>(core, i));
  for (const auto& each : impl_->listeners)
  each->start(
      {[all = impl_->workers](std::size_t thread, net::tcp_socket socket,
                              net::admission::place place) {
         all[thread]->welcome(std::move(socket), std::move(place));
       },
       [core](net::tcp_socket& socket) {
         core->count_connection_refused();
         say_busy(socket);
       }});
  return {};
}

void server::stop(milliseconds grace) {
  if (impl_->workers.empty())
    return;
  for (const auto& each : impl_->listeners)
    each->close();
  impl_->draining.request_stop();
  impl_->on_all([](worker& w) { w.drain(); });
  if (!impl_->core->guests->wait_empty(grace)) {
    impl_->on_all([](worker& w) { w.abort(); });
    impl_->core->guests->wait_empty(abort_wait);
  }
  impl_->workers.clear();
}

local_client server::make_local_client() const {
  return {impl_->core->pool, impl_->workers, impl_->draining.get_token()};
}

std::uint16_t server::port() const noexcept {
  return impl_->port;
}

std::size_t server::connections() const noexcept {
  return impl_->core->guests->in_use();
}

std::size_t server::requests_open() const noexcept {
  return impl_->core->in_work() + impl_->core->held() + impl_->core->queued();
}

std::size_t server::body_bytes_open() const noexcept {
  return impl_->core->body_bytes.in_use();
}

} // namespace muster::http
