#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <string_view>

#include "actors/core/base/text.hpp"
#include "protocols/frontend/module/foreign_protection.hpp"

/// Conflux's settings that protect data. The node translates some of them, but
/// only in a file that it recognizes as Conflux's, and in variables.
namespace muster::conflux::protections {

using namespace frontend::protections;

/// The Nacos API serves releases too, so the shared ports are not enough.
inline bool restricts_all_ports(const request& asked) {
  return is_restriction(asked.node.server_address);
}

/// Conflux's own file names directories below Muster's default one.
inline bool is_outside_default_dir(std::string_view directory) {
  const auto path = std::filesystem::path(directory).lexically_normal();
  return *path.begin() != "data";
}

/// The default directory may not be on the volume that was meant to persist.
inline bool has_chosen_data_dir(const request& asked) {
  return !asked.written("data.dir").empty()
         || !asked.written("persistence.embedded.data-dir").empty();
}

inline bool expires_tokens_in_time(const request& asked) {
  const auto hours = parse_number<std::uint32_t>(asked.value).value_or(0);
  return !asked.node.has_accounts
         || asked.token_lifetime <= std::chrono::hours{hours};
}

inline constexpr rule<> rules[] = {
    {"server.host|api.address", &is_restriction, &restricts_all_ports,
     "the node would listen on all addresses. Set server.address"},
    {"CONFLUX_SERVER_HOST", &is_restriction, &restricts_all_ports,
     "the Nacos API would serve Conflux's releases on all addresses. Set "
     "server.address",
     "this variable sets only shared.address"},
    {"raft.address", &is_restriction, &guards_cluster_port,
     cluster_port_remedy},
    {"raft.data_dir|storage.data_dir", &is_outside_default_dir,
     &has_chosen_data_dir,
     "the data would be stored in ./data. Set data.dir to the directory that "
     "holds this node's data (for a new node, to an empty one)"},
    {"security.jwt_secret", &is_any_value,
     [](const request& asked) { return asked.node.clients_need_login; },
     "clients would need no token. Set core.auth.enabled=true"},
    {"security.jwt_expiration_hours", &is_any_value, &expires_tokens_in_time,
     "tokens would be valid for longer. Set "
     "core.auth.plugin.nacos.token.expire.seconds"},
    {"security.enable_mtls", &is_not_off,
     [](const request& asked) { return asked.requires_client_certificates; },
     "clients would need no certificate. Set tls.cert, tls.key, tls.ca, "
     "tls.client-auth=need and tls.compatibility=false"},
    {"security.cert_file|security.key_file|security.ca_file", &is_any_value,
     [](const request& asked) { return asked.has_tls; },
     "TLS would be off. Set tls.cert and tls.key"},
    {"observability.metrics_enabled", &is_not_on, &guards_metrics,
     metrics_remedy},
};

} // namespace muster::conflux::protections
