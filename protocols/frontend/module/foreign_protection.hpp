#pragma once

#include <chrono>
#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "actors/core/base/host_port.hpp"
#include "actors/support/settings/values.hpp"
#include "protocols/frontend/module/module_spec.hpp"

/// Settings with which a replaced server protects data, and which Muster does
/// not apply in the same way. The node does not start with one of them, unless
/// its own settings give that protection.
namespace muster::frontend::protections {

/// The value of such a setting, and the node that would run with it.
struct request {
  std::string_view value;
  settings_context node;
  bool has_tls = false;
  bool requires_client_certificates = false;
  bool has_plain_cluster_port = false;
  std::chrono::seconds token_lifetime{0};
  /// The strongest value that was written under a name; empty if there is none.
  std::function<std::string_view(std::string_view name)> written;
};

template <class Request = request>
struct rule {
  /// Separated by `|`. A name without a dot is an environment variable.
  std::string_view names;
  /// Whether this value asks for any protection.
  bool (*is_request)(std::string_view value);
  bool (*is_provided)(const Request& asked);
  /// The error is "CAUSE, and REMEDY, or remove this setting".
  std::string_view remedy;
  std::string_view cause = "Muster does not read this setting";
};

/// The `protections::rules` in a module's protections.hpp. They count while it
/// is enabled.
struct module_rules {
  const module_spec* spec;
  std::span<const rule<>> rules;
};

/// Accepts an address with or without a port.
inline std::string host_of(std::string_view address) {
  const auto parsed = parse_host_port(address, 1);
  return parsed ? parsed->host : std::string(address);
}

inline bool is_any_value(std::string_view /*value*/) {
  return true;
}

/// A value that is no flag may be a mistyped request.
inline bool is_not_off(std::string_view value) {
  return values::flag(value) != false;
}

inline bool is_not_on(std::string_view value) {
  return values::flag(value) != true;
}

/// False for a wildcard address and for an empty list.
inline bool is_restriction(std::string_view value) {
  const auto host = host_of(value);
  return host != "[]" && host != "0.0.0.0" && host != "::";
}

/// By default, members on other hosts need TLS with certificates.
inline bool guards_cluster_port(const request& asked) {
  return !asked.has_plain_cluster_port
         || host_of(asked.value) == asked.node.server_address;
}

inline constexpr std::string_view cluster_port_remedy =
    "cluster.plaintext=true opens the port between the nodes to everyone. "
    "Replace that with cluster.join-token or cluster.tls.*";

/// Without accounts, the APIs on the same ports show more than the metrics do.
inline bool guards_metrics(const request& asked) {
  return asked.node.metrics_need_login || !asked.node.has_accounts;
}

inline constexpr std::string_view metrics_remedy =
    "anyone who reaches the APIs could read the metrics. Set "
    "core.auth.metrics.enabled=true";

} // namespace muster::frontend::protections
