#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "actors/core/base/secret.hpp"
#include "actors/support/settings/row_kinds.hpp"
#include "protocols/apis/memquorum/nacos_address.hpp"
#include "protocols/frontend/module/module_spec.hpp"

/// Settings and registration of MemQuorum, a key-value and stream API.
namespace muster::memquorum {

struct api_settings {
  bool enabled = false;
  std::string node_id;       ///< empty = address and port of gRPC
  std::string nacos_address; ///< empty = no external Nacos
  std::string nacos_user;
  secret nacos_password;
  bool kafka_enabled = false;
  std::string kafka_servers = "localhost:9092";
  std::string kafka_topic = "memquorum-input";
  std::string kafka_group = "memquorum-group";
  /// Further properties of librdkafka, such as those of SASL and TLS.
  std::string kafka_properties_file;
};

namespace declared {

using namespace keys::kinds;
using frontend::foreign_kind;

inline constexpr keys::row settings[] = {
    flag<&api_settings::enabled>("memquorum.enabled"),
    text<&api_settings::node_id>("memquorum.node.id"),
    // Released versions started with any value of its alias.
    lenient(parsed<&parse_nacos_urls, &api_settings::nacos_address>(
        "memquorum.nacos.address",
        "up to 16 comma-separated servers, each HOST[:PORT] or an http or "
        "https URL without credentials or a query")),
    text<&api_settings::nacos_user>("memquorum.nacos.user"),
    hidden_text<&api_settings::nacos_password>("memquorum.nacos.password"),
    flag<&api_settings::kafka_enabled>("memquorum.kafka.enabled"),
    text<&api_settings::kafka_servers>(
        "memquorum.kafka.bootstrap-servers|kafka.bootstrap.servers"),
    text<&api_settings::kafka_topic>("memquorum.kafka.topic"),
    text<&api_settings::kafka_group>("memquorum.kafka.group"),
    file<&api_settings::kafka_properties_file>(
        "memquorum.kafka.properties-file"),
    accepted("memquorum.startup.delay"),
};

inline constexpr std::string_view variable_prefixes[] = {"MEMQUORUM_",
                                                         "KAFKA_"};

inline constexpr frontend::setting_alias aliases[] = {
    {"memquorum.node.port", "shared.grpc-port"},
    {"memquorum.replication.factor", "cluster.replicas"},
    {"memquorum.shards.total", "storage.partitions"},
    {"memquorum.engine.total-shards", "storage.partitions"},
};

/// An engine serves only its health over HTTP, as the console port does.
inline constexpr std::string_view console_port_paths[] = {"/actuator/health"};

inline constexpr frontend::spring_application spring_applications[] = {
    {"memquorum", "shared.http-port"},
    {"memquorum-api", "shared.http-port"},
    {"memquorum-engine", "console.port"},
};

inline constexpr frontend::foreign_key foreign_keys[] = {
    {"grpc.server.port", foreign_kind::alias, "shared.grpc-port"},
    {"nacos.server.addr", foreign_kind::alias, "memquorum.nacos.address"},
    {"memquorum.engine.host", foreign_kind::unused,
     "every Muster node is both gateway and engine"},
    {"memquorum.engine.port", foreign_kind::unused,
     "every Muster node is both gateway and engine"},
};

} // namespace declared

inline constexpr frontend::module_spec module_spec{
    .name = "memquorum",
    .title = "MemQuorum",
    .grpc_port = &frontend::shared_grpc_port,
    .settings = declared::settings,
    .is_enabled = &keys::value_of<&api_settings::enabled>,
    .console_port_paths = declared::console_port_paths,
    .variable_prefixes = declared::variable_prefixes,
    .aliases = declared::aliases,
    .foreign = {declared::foreign_keys, declared::spring_applications}};

std::unique_ptr<frontend::api_module> make_module();

} // namespace muster::memquorum
