#include "protocols/apis/xds/mapping/listeners.hpp"

#include <utility>

#include "protocols/apis/xds/mapping/wire_values.hpp"
#include "protocols/apis/xds/rules/names.hpp"
#include "xds/route.pb.h"

namespace muster::xds {

namespace {

constexpr std::string_view connection_manager_type =
    "envoy.extensions.filters.network.http_connection_manager.v3."
    "HttpConnectionManager";

wire::HttpConnectionManager connection_manager(std::string_view route_table,
                                               const config_source& from) {
  wire::HttpConnectionManager out;
  out.set_stat_prefix("muster");
  out.mutable_rds()->set_route_config_name(std::string(route_table));
  set_config_source(*out.mutable_rds()->mutable_config_source(), from);
  auto& faults = *out.add_http_filters();
  faults.set_name(std::string(fault_filter_name));
  faults.set_is_optional(true);
  set_any(*faults.mutable_typed_config(), fault_filter_type, {});
  auto& router = *out.add_http_filters();
  router.set_name("envoy.filters.http.router");
  set_any(*router.mutable_typed_config(),
          "envoy.extensions.filters.http.router.v3.Router", {});
  return out;
}

/// Envoy's defaults suit an edge proxy, and refuse what services send.
void accept_ordinary_traffic(wire::HttpConnectionManager& to) {
  to.add_upgrade_configs()->set_upgrade_type("websocket");
  // The default ends a stream after 5 quiet minutes.
  to.mutable_stream_idle_timeout();
  // A final dot spares a client the search domains of its resolver.
  to.set_strip_trailing_host_dot(true);
  auto& http1 = *to.mutable_http_protocol_options();
  // nginx uses HTTP/1.0 for its upstream requests.
  http1.set_accept_http_10(true);
  // Apache HttpClient offers this upgrade in plain requests.
  http1.add_ignore_http_11_upgrade()->set_prefix("TLS/");
}

} // namespace

std::string encode_api_listener(std::string_view route_table) {
  wire::Listener out;
  set_any(*out.mutable_api_listener()->mutable_api_listener(),
          connection_manager_type,
          connection_manager(route_table, {}).SerializeAsString());
  return out.SerializeAsString();
}

std::string encode_outbound_listener(std::string address, std::uint16_t port,
                                     const config_source& routes_from) {
  auto manager = connection_manager(outbound_name, routes_from);
  accept_ordinary_traffic(manager);
  wire::Listener out;
  set_address(*out.mutable_address(), std::move(address), port);
  auto& filter = *out.add_filter_chains()->add_filters();
  filter.set_name("envoy.filters.network.http_connection_manager");
  set_any(*filter.mutable_typed_config(), connection_manager_type,
          manager.SerializeAsString());
  return out.SerializeAsString();
}

} // namespace muster::xds
