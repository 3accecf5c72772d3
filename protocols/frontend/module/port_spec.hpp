#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "actors/support/settings/row.hpp"

/// The ports that modules, which each serve one API, listen on. See README.md.
namespace muster::frontend {

enum class port_kind : std::uint8_t {
  http,   ///< opened by the node, with the main port's TLS and limits
  grpc,   ///< opened by the node, with the SDK port's TLS and limits
  custom, ///< opened by the module, without TLS
};

/// What an operator has set for a port.
struct port_settings {
  std::uint16_t port = 0;   ///< 0 = only the Unix socket
  std::string address = {}; ///< empty = server.address

  // These apply only to HTTP.
  std::uint32_t connections_max =
      0;                        ///< of the shared port; 0 = as the main port
  std::string socket_path = {}; ///< empty = no Unix socket
  std::string socket_mode = "0600"; ///< octal

  /// For gRPC. The port refuses plaintext, and its module stays disabled on a
  /// node without a certificate.
  bool needs_tls = false;
};

/// A constant, read by any thread. Modules that name the same object share the
/// port: HTTP is routed by path, and gRPC by service.
struct port_spec {
  /// For `--list-permissions` and the `listener` label of metrics.
  std::string_view name;
  port_kind kind;
  port_settings (*read)(const keys::setting_groups&);
  /// The settings that an error message tells the operator to change.
  std::string_view setting;
  std::string_view address_setting = "server.address";
  /// The path of the replaced product's web UI, which redirects to the console.
  std::string_view ui_path = {};
};

/// The values of `shared.*`.
struct shared_settings {
  port_settings http{.port = 8080};
  std::uint16_t grpc_port = 9090; ///< at the address of `http`
};

inline port_settings read_shared_grpc(const keys::setting_groups& all) {
  const auto& shared = all.of<shared_settings>();
  return {.port = shared.grpc_port, .address = shared.http.address};
}

inline constexpr port_spec shared_http_port{
    "shared", port_kind::http, &keys::value_of<&shared_settings::http>,
    "shared.http-port", "shared.address"};
inline constexpr port_spec shared_grpc_port{
    "shared-grpc", port_kind::grpc, &read_shared_grpc, "shared.grpc-port",
    "shared.address"};

constexpr bool is_shared(const port_spec* port) {
  return port == &shared_http_port || port == &shared_grpc_port;
}

} // namespace muster::frontend
