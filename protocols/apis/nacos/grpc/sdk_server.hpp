#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>

#include <prometheus/collectable.h>

#include "actors/api/clients.hpp"
#include "actors/api/node.hpp"
#include "actors/core/audit/ports.hpp"
#include "protocols/apis/nacos/codec/request_rules.hpp"
#include "protocols/apis/nacos/grpc/fuzzy_limits.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/frontend/auth/authorizer.hpp"
#include "protocols/frontend/pipeline/traffic_control.hpp"
#include "protocols/frontend/watch/watcher.hpp"
#include "protocols/transport/grpc/server.hpp"

namespace muster::nacos::remote {

/// Here, `message_bytes_max` is measured after JSON unescaping.
struct sdk_server_settings : rpc::server_settings {
  sdk_server_settings() { message_bytes_max = 10U << 20U; }
  explicit sdk_server_settings(const rpc::server_settings& transport)
      : rpc::server_settings(transport) {}

  std::size_t threads = 2;
  /// The total size of the requests that are being handled.
  std::size_t bytes_max = 512U << 20U;
  fuzzy_bounds fuzzy_configs;
  fuzzy_bounds fuzzy_services;
  milliseconds request_timeout{5'000};
  common::auth_switches auth;
  /// Required if any switch in `auth` is on.
  std::shared_ptr<common::authenticator> authn;
  /// Null: nothing is recorded.
  std::shared_ptr<audit::recorder> audit;
  request_rules rules;
  /// Null: no traffic limits.
  std::shared_ptr<common::traffic_control> traffic;
  /// Required if clients wait for locks.
  std::shared_ptr<frontend::watch_group> lock_watches;
};

/// Nacos' gRPC port for SDKs. A request is decoded on the thread of its
/// connection; what is in memory is answered at once, everything else by a
/// coroutine on the same thread.
///
/// Owned by the module; the node and its actor system must outlive it.
/// Its methods can be called on any thread except the server's own.
class sdk_server {
public:
  /// Binds and serves. `failed_precondition` if the port cannot be bound.
  static result<std::unique_ptr<sdk_server>> open(api::node& node,
                                                  caf::actor_system& system,
                                                  sdk_server_settings settings);
  /// Stops at once if `stop` was not called.
  ~sdk_server();
  sdk_server(const sdk_server&) = delete;

  std::uint16_t port() const noexcept;
  /// Registered clients.
  std::size_t clients() const;
  /// The server's metrics, which live as long as the server.
  std::shared_ptr<prometheus::Collectable> metrics() const;

  /// The clients, to be moved to other nodes. May outlive the server.
  std::shared_ptr<api::client_streams> streams() const;
  /// Blocks until all clients have disconnected, or until the timeout.
  void wait_empty(milliseconds at_most) const;

  /// Ends all streams, finishes what was accepted within `grace`, then cancels
  /// the rest. Idempotent.
  void stop(milliseconds grace);

private:
  struct impl;
  explicit sdk_server(std::unique_ptr<impl> state);
  std::unique_ptr<impl> impl_;
};

} // namespace muster::nacos::remote
