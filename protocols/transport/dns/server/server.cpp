#include "protocols/transport/dns/server/server.hpp"

#include <utility>

#include <boost/asio/post.hpp>

#include "protocols/transport/dns/server/worker.hpp"
#include "protocols/transport/net/listener.hpp"

namespace muster::dns {

namespace {

namespace asio = boost::asio;

std::vector<std::string> products_of(const zone_list& zones) {
  std::vector<std::string> out{"others"};
  for (const auto& each : zones)
    out.emplace_back(each->product());
  return out;
}

} // namespace

struct server::implementation {
  common::io_pool& pool;
  std::shared_ptr<net::admission> guests;
  std::unique_ptr<net::listener> listener;
  std::shared_ptr<server_core> core;
  std::vector<std::shared_ptr<worker>> workers;
};

server::server(std::unique_ptr<implementation> all) : parts_(std::move(all)) {}

server::~server() {
  stop(milliseconds{0});
}

result<std::unique_ptr<server>> server::open(const api::node& node,
                                             common::io_pool& pool,
                                             zone_list zones,
                                             server_settings settings) {
  auto guests = std::make_shared<net::admission>(
      settings.connections_max, settings.connections_per_address);
  auto listener =
      net::listener::open(pool, settings.address, settings.port, guests);
  MUSTER_TRY(listener);
  const asio::ip::udp::endpoint at(asio::ip::make_address(settings.address),
                                   (*listener)->port());
  auto counted = std::make_shared<counts>(products_of(zones), pool.size());
  auto core =
      std::make_shared<server_core>(node, std::move(settings.others),
                                    common::rate{settings.requests_per_address},
                                    settings.idle, std::move(counted));
  std::vector<std::shared_ptr<worker>> workers;
  for (std::size_t i = 0; i < pool.size(); ++i) {
    auto socket = open_datagrams(pool.io(i), at, i == 0);
    MUSTER_TRY(socket);
    workers.push_back(std::make_shared<worker>(
        core, i, zones, settings.seed + i, std::move(*socket)));
  }
  for (std::size_t i = 0; i < workers.size(); ++i)
    pool.spawn(i, [one = workers[i]] { return one->serve_datagrams(); });
  (*listener)->start(
      {.welcome =
           [workers](std::size_t thread, net::tcp_socket socket,
                     net::admission::place place) {
             auto guest = std::make_shared<
                 std::pair<net::tcp_socket, net::admission::place>>(
                 std::move(socket), std::move(place));
             common::io_pool::spawn_here([one = workers[thread], guest] {
               return one->serve(std::move(guest->first),
                                 std::move(guest->second));
             });
           },
       .refuse = [](net::tcp_socket&) {}});
  return std::unique_ptr<server>(new server(std::make_unique<implementation>(
      pool, std::move(guests), std::move(*listener), std::move(core),
      std::move(workers))));
}

std::uint16_t server::port() const noexcept {
  return parts_->listener->port();
}

std::shared_ptr<prometheus::Collectable> server::metrics() const noexcept {
  return parts_->core->counted;
}

void server::stop(milliseconds grace) {
  parts_->listener->close();
  for (std::size_t i = 0; i < parts_->workers.size(); ++i)
    asio::post(parts_->pool.io(i),
               [one = std::move(parts_->workers[i])] { one->close(); });
  parts_->workers.clear();
  parts_->guests->wait_empty(grace);
}

} // namespace muster::dns
