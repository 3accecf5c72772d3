#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include <prometheus/collectable.h>

#include "actors/api/node.hpp"
#include "actors/core/base/result.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/transport/dns/responder.hpp"
#include "protocols/transport/dns/server/upstream.hpp"

/// A DNS server for UDP and TCP. APIs such as Consul's provide the zones.
namespace muster::dns {

struct server_settings {
  std::string address = "0.0.0.0";
  std::uint16_t port = 8600;
  /// The UDP messages per second allowed from one address; more are dropped. 0
  /// means unlimited.
  std::uint32_t requests_per_address = 0;
  std::size_t connections_max = 1'000; ///< TCP connections in total
  std::size_t connections_per_address = 100;
  milliseconds idle{10'000}; ///< idle timeout of a connection
  upstream::settings others = {};
  std::uint64_t seed = 0; ///< for the order of answers
};

/// Runs on the threads of a pool, each with its own sockets. One thread opens
/// it, and must stop it before `node` and `pool` are destroyed.
class server {
public:
  /// Binds and starts serving. Fails with `failed_precondition`, naming the
  /// port, if that is in use.
  static result<std::unique_ptr<server>> open(const api::node& node,
                                              common::io_pool& pool,
                                              zone_list zones,
                                              server_settings settings);
  ~server();
  server(const server&) = delete;
  server& operator=(const server&) = delete;

  std::uint16_t port() const noexcept;
  std::shared_ptr<prometheus::Collectable> metrics() const noexcept;
  /// Stops accepting queries and closes the connections, whose clients then
  /// retry. It is idempotent.
  void stop(milliseconds grace);

private:
  struct implementation;
  explicit server(std::unique_ptr<implementation> all);
  const std::unique_ptr<implementation> parts_;
};

} // namespace muster::dns
