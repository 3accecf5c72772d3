#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <string_view>

#include "actors/core/base/secret.hpp"
#include "actors/support/settings/row_kinds.hpp"
#include "protocols/frontend/module/module_spec.hpp"

/// Settings and module registration of Conflux, a config release API.
namespace muster::conflux {

struct api_settings {
  /// Off, because many hosts have something else on the shared ports.
  bool enabled = false;
  /// How often old versions are deleted; 0 = only on request.
  std::chrono::seconds collect_every{3600};
  /// Comma-separated networks that webhooks may be in; empty = all but
  /// link-local ones.
  std::string webhook_networks;
  std::string webhook_ca; ///< empty = the system's
  std::string key_file, default_kek;
  std::string kms_url, kms_ca, kms_redirect_networks;
  secret kms_token;
  /// Off, because tenants can use every key that the node's credentials allow.
  bool uses_aws_kms = false;
};

namespace declared {

using namespace keys::kinds;
using frontend::file_marker;
using frontend::foreign_key;
using frontend::foreign_kind;

inline constexpr keys::row settings[] = {
    flag<&api_settings::enabled>("conflux.enabled"),
    number<&api_settings::collect_every>("conflux.gc.interval", 0,
                                         365 * second_max),
    list<is_network, &api_settings::webhook_networks>(
        "conflux.webhooks.networks",
        "comma-separated networks such as 10.0.0.0/8"),
    file<&api_settings::webhook_ca>("conflux.webhooks.ca"),
    file<&api_settings::key_file>("conflux.encryption.key-file"),
    text<&api_settings::default_kek>("conflux.encryption.default-kek"),
    text<&api_settings::kms_url>("conflux.kms.url"),
    file<&api_settings::kms_ca>("conflux.kms.ca"),
    hidden_text<&api_settings::kms_token>("conflux.kms.token"),
    list<is_network, &api_settings::kms_redirect_networks>(
        "conflux.kms.redirect-networks",
        "comma-separated networks such as 10.0.0.0/8"),
    flag<&api_settings::uses_aws_kms>("conflux.kms.aws.enabled"),
};

inline constexpr std::string_view variable_prefixes[] = {"CONFLUX_"};

inline constexpr frontend::setting_alias aliases[] = {
    {"conflux.server.host", "shared.address"},
    {"conflux.server.port", "shared.http-port"},
};

inline constexpr std::string_view no_node_ids =
    "Muster identifies a node by its address";
inline constexpr std::string_view no_metadata_database =
    "Muster stores tenants, users and roles in its data directory, and neither "
    "uses nor imports this database";

/// Names in Conflux's files and, after `CONFLUX_`, in its variables.
inline constexpr foreign_key foreign_keys[] = {
    // All APIs serve the same data, so the host restricts all of them.
    {"server.host", foreign_kind::alias, "server.address"},
    {"server.port", foreign_kind::alias, "shared.http-port",
     file_marker::never},
    {"server.max_connections", foreign_kind::alias, "shared.max-connections"},
    {"server.request_timeout_secs", foreign_kind::alias,
     "server.http.client-request-timeout"},
    {"api.address", foreign_kind::api_address},
    {"node_id", foreign_kind::unused, no_node_ids},
    {"cluster.node_id", foreign_kind::unused, no_node_ids, file_marker::always},
    {"cluster.peers", foreign_kind::peers, "member.list", file_marker::always},
    {"raft.node_id", foreign_kind::unused, no_node_ids, file_marker::always},
    {"raft.address", foreign_kind::unused,
     "nodes communicate on server.main.port plus 1001"},
    {"raft.bootstrap_expect", foreign_kind::unused,
     "use --bootstrap-expect together with --join"},
    {"raft.data_dir", foreign_kind::unused,
     "the Raft log is stored in the data directory"},
    {"raft.snapshot_threshold", foreign_kind::alias, "raft.snapshot-threshold",
     file_marker::never},
    {"storage.data_dir", foreign_kind::data_dir, "data.dir"},
    {"storage.cache_size_mb", foreign_kind::alias,
     "storage.rocksdb.block-cache-mb"},
    {"storage.write_buffer_size_mb", foreign_kind::alias,
     "storage.rocksdb.write-buffer-mb"},
    // Not db.url, which would write Nacos tables into Conflux's database.
    {"database.url", foreign_kind::unused, no_metadata_database},
    {"security.jwt_secret", foreign_kind::jwt_secret, "core.auth.enabled"},
    {"security.jwt_expiration_hours", foreign_kind::jwt_hours,
     "core.auth.plugin.nacos.token.expire.seconds"},
    {"security.enable_mtls", foreign_kind::tls},
    {"security.cert_file", foreign_kind::tls},
    {"security.key_file", foreign_kind::tls},
    {"security.ca_file", foreign_kind::tls},
    {"observability.log_level", foreign_kind::alias, "log.level"},
    {"observability.metrics_enabled", foreign_kind::unused,
     "metrics are always served; core.auth.metrics.enabled protects them"},
    {"observability.metrics_port", foreign_kind::unused,
     "metrics are served at /metrics on the Conflux HTTP port"},
    {"observability.tracing_enabled", foreign_kind::unused,
     "set otel.exporter.otlp.endpoint to export traces"},
    {"observability.tracing_endpoint", foreign_kind::unused,
     "set otel.exporter.otlp.endpoint to export traces"},
};

inline constexpr foreign_key unused_prefixes[] = {
    {"database", foreign_kind::unused, no_metadata_database},
    {"storagemax", foreign_kind::unused, "Muster has no equivalent setting"},
};

} // namespace declared

inline constexpr frontend::module_spec module_spec{
    .name = "conflux",
    .title = "Conflux",
    .grpc_port = &frontend::shared_grpc_port,
    .settings = declared::settings,
    .is_enabled = &keys::value_of<&api_settings::enabled>,
    .variable_prefixes = declared::variable_prefixes,
    .aliases = declared::aliases,
    .foreign = {.keys = declared::foreign_keys,
                .variable_prefix = "CONFLUX_",
                .unused_prefixes = declared::unused_prefixes}};

std::unique_ptr<frontend::api_module> make_module();

} // namespace muster::conflux
