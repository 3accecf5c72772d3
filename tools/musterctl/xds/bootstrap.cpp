#include "tools/musterctl/xds/bootstrap.hpp"

#include <utility>

#include <boost/json/value.hpp>

#include "actors/core/base/split.hpp"
#include "tools/musterctl/conflux/documents.hpp"

namespace muster::ctl {

namespace {
namespace xds_files {

using boost::json::array;
using boost::json::object;

/// The server expects this name unless the node metadata has XDS_CLUSTER.
constexpr const char* cluster_name = "muster";

/// Braces around a single value would be ambiguous.
template <class Value>
object with(const char* name, const Value& value) {
  object out;
  out[name] = value;
  return out;
}

array list_with(boost::json::value item) {
  array out;
  out.push_back(std::move(item));
  return out;
}

object socket_address(const std::string& host, std::uint16_t port) {
  return with("socket_address",
              object{{"address", host}, {"port_value", port}});
}

bool is_ip(const std::string& host) {
  return host.contains(':')
         || host.find_first_not_of("0123456789.") == std::string::npos;
}

/// Envoy checks no name in the certificate unless it is told which.
object tls_socket(const bootstrap_options& wanted) {
  array names;
  for (const auto& one : wanted.servers)
    names.push_back(object{{"san_type", is_ip(one.host) ? "IP_ADDRESS" : "DNS"},
                           {"matcher", with("exact", one.host)}});
  const object validation{{"trusted_ca", with("filename", wanted.ca_file)},
                          {"match_typed_subject_alt_names", names}};
  return {{"name", "envoy.transport_sockets.tls"},
          {"typed_config",
           object{{"@type", "type.googleapis.com/envoy.extensions."
                            "transport_sockets.tls.v3.UpstreamTlsContext"},
                  {"common_tls_context",
                   object{{"alpn_protocols", list_with("h2")},
                          {"validation_context", validation}}}}}};
}

object server_cluster(const bootstrap_options& wanted) {
  const std::string options =
      "envoy.extensions.upstreams.http.v3.HttpProtocolOptions";
  array endpoints;
  for (const auto& one : wanted.servers)
    endpoints.push_back(
        with("endpoint", with("address", socket_address(one.host, one.port))));
  object out{{"name", cluster_name},
             {"type", "STRICT_DNS"},
             {"dns_lookup_family", "V4_PREFERRED"},
             {"connect_timeout", "2s"}};
  out["load_assignment"] = {
      {"cluster_name", cluster_name},
      {"endpoints", list_with(with("lb_endpoints", endpoints))}};
  // The kernel of a frozen node still responds to TCP keepalives.
  const auto pings = with("connection_keepalive",
                          object{{"interval", "10s"}, {"timeout", "10s"}});
  out["typed_extension_protocol_options"] = with(
      options.c_str(),
      object{{"@type", "type.googleapis.com/" + options},
             {"explicit_http_config", with("http2_protocol_options", pings)}});
  // An idle stream would not notice that its node's machine has failed.
  out["upstream_connection_options"] =
      with("tcp_keepalive", object{{"keepalive_time", 10},
                                   {"keepalive_interval", 5},
                                   {"keepalive_probes", 3}});
  if (!wanted.ca_file.empty())
    out["transport_socket"] = tls_socket(wanted);
  return out;
}

object node_of(const bootstrap_options& wanted, object metadata) {
  if (!wanted.space.empty())
    metadata["NAMESPACE"] = wanted.space;
  object labels;
  for (std::string_view value : wanted.labels) {
    const auto key = take_until(value, '=');
    labels[key] = value;
  }
  if (!labels.empty())
    metadata["LABELS"] = std::move(labels);
  object out{{"id", wanted.id},
             {"cluster", "default"},
             {"metadata", std::move(metadata)}};
  object place;
  std::string_view rest = wanted.locality;
  for (const auto* part : {"region", "zone", "sub_zone"})
    if (const auto name = take_until(rest, '/'); !name.empty())
      place[part] = name;
  if (!place.empty())
    out["locality"] = std::move(place);
  return out;
}

} // namespace xds_files
} // namespace

std::string envoy_bootstrap(const bootstrap_options& options) {
  using namespace xds_files;
  auto service = with("envoy_grpc", with("cluster_name", cluster_name));
  if (!options.authorization.empty())
    service["initial_metadata"] = list_with(
        object{{"key", "authorization"}, {"value", options.authorization}});
  const object aggregated{{"ads", object{}}, {"resource_api_version", "V3"}};
  object out;
  out["node"] = node_of(options, {{"LISTENER_ADDRESS", options.listener.host},
                                  {"LISTENER_PORT", options.listener.port}});
  out["admin"] =
      with("address", socket_address("127.0.0.1", options.admin_port));
  out["dynamic_resources"] = {
      {"ads_config",
       object{{"api_type", options.is_delta ? "DELTA_GRPC" : "GRPC"},
              {"transport_api_version", "V3"},
              {"set_node_on_first_message_only", true},
              {"grpc_services", list_with(service)}}},
      {"cds_config", aggregated},
      {"lds_config", aggregated}};
  out["static_resources"] =
      with("clusters", list_with(server_cluster(options)));
  return conflux::shown_as("json", out, {});
}

std::string grpc_bootstrap(const bootstrap_options& options) {
  using namespace xds_files;
  auto credentials = with("type", options.ca_file.empty() ? "insecure" : "tls");
  if (!options.ca_file.empty())
    credentials["config"] = with("ca_certificate_file", options.ca_file);
  array servers;
  for (const auto& one : options.servers)
    servers.push_back(
        object{{"server_uri",
                (one.host.contains(':') ? "[" + one.host + "]" : one.host) + ":"
                    + std::to_string(one.port)},
               {"channel_creds", list_with(credentials)},
               {"server_features", list_with("xds_v3")}});
  object metadata;
  if (!options.authorization.empty())
    metadata["AUTHORIZATION"] = options.authorization;
  return conflux::shown_as(
      "json",
      object{{"xds_servers", servers}, {"node", node_of(options, metadata)}},
      {});
}

} // namespace muster::ctl
