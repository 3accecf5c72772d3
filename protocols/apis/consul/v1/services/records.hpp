#pragma once

#include <optional>
#include <string_view>

#include "protocols/apis/consul/v1/base/json.hpp"
#include "protocols/apis/consul/v1/services/ports.hpp"

/// Parses, authorizes and registers Consul nodes, services and health checks.
namespace muster::consul::v1 {

inline constexpr field locality_fields[] = {{"Region"}, {"Zone"}};
inline constexpr field address_fields[] = {{"Address"}, {"Port", as::integer}};
inline constexpr field weight_fields[] = {{"Passing", as::integer},
                                          {"Warning", as::integer}};

inline constexpr field upstream_fields[] = {
    {"DestinationType|destination_type"},
    {"DestinationNamespace|destination_namespace"},
    {"DestinationPartition|destination_partition"},
    {"DestinationPeer|destination_peer"},
    {"DestinationName|destination_name"},
    {"DestinationPort|destination_port"},
    {"Datacenter"},
    {"LocalBindAddress|local_bind_address"},
    {"LocalBindPort|local_bind_port", as::integer},
    {"LocalBindSocketPath|local_bind_socket_path"},
    {"LocalBindSocketMode|local_bind_socket_mode"},
    {"Config", as::anything},
    {"MeshGateway|mesh_gateway", as::anything},
    {"CentrallyConfigured", as::flag}};
inline constexpr field proxy_fields[] = {
    {"DestinationServiceName|destination_service_name"},
    {"DestinationServiceID|destination_service_id"},
    {"LocalServiceAddress|local_service_address"},
    {"LocalServicePort|local_service_port", as::integer},
    {"LocalServicePorts|local_service_ports", as::objects, port_fields},
    {"LocalServiceSocketPath|local_service_socket_path"},
    {"Mode"},
    {"Upstreams", as::objects, upstream_fields},
    {"Config", as::anything},
    {"EnvoyExtensions|envoy_extensions", as::anything},
    {"TransparentProxy|transparent_proxy", as::anything},
    {"MeshGateway|mesh_gateway", as::anything},
    {"Expose", as::anything},
    {"AccessLogs|access_logs", as::anything}};
inline constexpr field connect_fields[] = {
    {"Native", as::flag}, {"SidecarService|sidecar_service", as::anything}};

inline constexpr field node_fields[] = {
    {"ID"},
    {"Node"},
    {"Address"},
    {"Datacenter"},
    {"TaggedAddresses", as::text_map},
    {"Meta", as::text_map},
    {"Locality", as::object, locality_fields},
    {"Partition"},
    {"PeerName"},
    {"CreateIndex", as::index},
    {"ModifyIndex", as::index}};
inline constexpr field service_fields[] = {
    {"Kind"},
    {"ID"},
    {"Service"},
    {"Tags", as::texts},
    {"Address"},
    {"TaggedAddresses", as::object_map, address_fields},
    {"Meta", as::text_map},
    {"Port", as::integer},
    {"Ports", as::objects, port_fields},
    {"SocketPath"},
    {"Weights", as::object, weight_fields},
    {"EnableTagOverride", as::flag},
    {"Proxy", as::object, proxy_fields},
    {"AI", as::anything},
    {"Connect", as::object, connect_fields},
    {"Locality", as::object, locality_fields},
    {"ModifyIndex", as::index},
    {"Namespace"},
    {"CreateIndex|ContentHash|PeerName|Datacenter|Partition", as::anything}};
inline constexpr field definition_fields[] = {
    {"HTTP"},
    {"Header", as::anything},
    {"Method"},
    {"Body"},
    {"DisableRedirects", as::flag},
    {"TLSServerName"},
    {"TLSSkipVerify", as::flag},
    {"TCP"},
    {"TCPUseTLS", as::flag},
    {"UDP"},
    {"H2PING"},
    {"H2PingUseTLS", as::flag},
    {"GRPC"},
    {"GRPCUseTLS", as::flag},
    {"OSService"},
    {"AliasNode"},
    {"AliasService"},
    {"OutputMaxSize", as::integer},
    {"Interval", as::duration},
    {"Timeout", as::duration},
    {"TTL", as::duration},
    {"DeregisterCriticalServiceAfter", as::duration},
    {"*"}};
inline constexpr field check_fields[] = {
    {"Node"},
    {"CheckID"},
    {"Name"},
    {"Status"},
    {"Notes"},
    {"Output"},
    {"ServiceID"},
    {"ServiceName"},
    {"ServiceTags", as::texts},
    {"Type"},
    {"Interval"},
    {"Timeout"},
    {"Definition", as::object, definition_fields},
    {"ModifyIndex", as::index},
    {"Namespace"},
    {"CreateIndex|ExposedPort|PeerName|Partition", as::anything}};

inline constexpr std::string_view proxy_kind = "connect-proxy";

std::optional<pb::CheckRecord::Status> read_status(std::string_view word);

pb::HostRecord read_host(const json::object& input);
/// Rejects an invalid service with `status`.
pb::HostedServiceRecord read_service(const json::object& input,
                                     unsigned status);
pb::CheckRecord read_check(const json::object& input);

/// These reject a record that has no name, or that the token is not allowed to
/// write or to replace the stored one with.
void authorize_host_write(const call& c, const pb::HostRecord& record);
void authorize_service_write(const call& c,
                             const pb::HostedServiceRecord& record);
void authorize_check_write(const call& c, const pb::CheckRecord& record);

/// Returns the only node whose ID has this prefix, or null for an empty prefix.
const catalog::host* host_with_id(const catalog::table_snapshot& in,
                                  std::string_view prefix);

/// Whether the record gives another ID to an external node, which is one
/// without `serfHealth`. The state machine lets only a node without an ID get
/// a new one, so such a write takes two steps.
bool replaces_external_id(const catalog::table_snapshot& in,
                          const pb::HostRecord& record);

/// Returns the service that `record` represents in a mesh, or "".
std::string mesh_name(const pb::HostedServiceRecord& record);

using sidecar_port = pb::ConsulWrite::SidecarPort;

/// Completes a registration just before it is proposed, and adds changes that
/// are applied atomically with it.
using registration_hook = void (*)(const call& c, pb::Registration& what,
                                   pb::CatalogBatch& afterwards);

/// Proposes the registration after resolving the services' host names. With
/// `port`, the last service is a sidecar that gets a free port.
reply register_all(call& c, pb::Registration command, reply response,
                   registration_hook complete = nullptr,
                   const std::optional<sidecar_port>& port = std::nullopt);

} // namespace muster::consul::v1
