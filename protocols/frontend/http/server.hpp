#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "actors/api/node.hpp"
#include "actors/core/audit/ports.hpp"
#include "protocols/frontend/auth/authorizer.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/base/limits/limits.hpp"
#include "protocols/base/limits/overload.hpp"
#include "protocols/frontend/pipeline/traffic_control.hpp"
#include "protocols/base/metrics/metrics.hpp"
#include "protocols/frontend/routing/route.hpp"
#include "protocols/frontend/http/cors.hpp"
#include "protocols/frontend/http/local_client.hpp"
#include "protocols/transport/net/greeting.hpp"

namespace muster::common {
class send_budget;
} // namespace muster::common

/// The HTTP front-end, in the clear and by TLS. Sources: RFC 9110, 9112, 9113.
namespace muster::http {

struct server_settings {
  /// Tells the figures of several servers apart (label `listener`); empty for
  /// the main port, whose figures have no such label.
  std::string label;
  std::string bind = "127.0.0.1";
  std::uint16_t port = 8848; ///< 0 = one that is free
  net::tls_policy tls;
  http::limits limits;
  common::overload_rules overload = {};
  common::auth_switches auth;
  /// Needed where one of them is on.
  std::shared_ptr<common::authenticator> authn = {};
  std::shared_ptr<audit::recorder> audit = {}; ///< null: nothing is recorded
  /// By `common::compat_switch`; false = the route answers 410.
  std::array<bool, common::compat_switch_count> compat_switches{true, true,
                                                                true, true};
  /// Null: nobody is limited.
  std::shared_ptr<common::traffic_control> traffic = {};
  /// False: bodies are their handlers' affair, whatever they say they are.
  bool reads_forms = true;
  /// If not empty, the server also listens on this Unix socket, with the same
  /// limits but without TLS.
  std::string socket_path = {};
  std::uint32_t socket_mode = 0600;
  bool listens_on_tcp = true;
  /// APIs that are served below paths for which the server's own products have
  /// no route. Each keeps its path rules and error format, and its bodies are
  /// never read as forms. The tables must outlive the server.
  std::vector<std::span<const common::product>> mounted = {};
  /// For responses that wait for their client; null means no limit.
  std::shared_ptr<common::send_budget> send_budget = {};
  cors_policy cors = {};
};

/// One port with its sessions, and the way from a request to a row of the
/// products' tables.
///
/// Owned by the node. `pool`, `node`, `metrics` and the tables must outlive it.
/// start and stop from one thread. HTTP/1.1 with keep-alive and pipelining: one
/// request of a connection is worked on at a time, answers in the order of the
/// requests. HTTP/2: many at a time.
class server {
public:
  server(server_settings settings, api::node& node, common::io_pool& pool,
         std::span<const common::product> products,
         std::shared_ptr<common::metrics_registry> metrics);
  ~server();
  server(const server&) = delete;
  server& operator=(const server&) = delete;

  /// Binds and accepts. `failed_precondition` if the address is taken or bad.
  result<void> start();
  /// Stops accepting, closes idle connections, lets requests that were accepted
  /// finish (held ones are woken as if their client had gone), then closes the
  /// rest after `grace`. Idempotent.
  void stop(milliseconds grace = milliseconds{5000});

  /// Call it after `start`.
  local_client make_local_client() const;

  /// The port bound; 0 before `start`.
  std::uint16_t port() const noexcept;
  std::size_t connections() const noexcept;
  /// Requests whose handler runs, held ones included.
  std::size_t requests_open() const noexcept;
  /// Bytes of bodies accounted for; 0 when nothing is in work.
  std::size_t body_bytes_open() const noexcept;

private:
  struct impl;
  std::unique_ptr<impl> impl_;
};

} // namespace muster::http
