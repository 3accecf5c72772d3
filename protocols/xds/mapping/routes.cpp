#include "protocols/xds/mapping/routes.hpp"

#include <algorithm>
#include <cmath>
#include <utility>
#include <vector>

#include "protocols/xds/mapping/wire_values.hpp"
#include "protocols/xds/rules/names.hpp"
#include "xds/route.pb.h"

namespace muster::xds {

namespace {

constexpr double total_route_weight = 10'000;
constexpr std::uint32_t overwrite_header = 2;
constexpr std::string_view connection_manager_type =
    "envoy.extensions.filters.network.http_connection_manager.v3."
    "HttpConnectionManager";

void set_text_match(const text_match& from, wire::StringMatcher& to) {
  using kind = text_match::kind;
  if (from.how == kind::exact)
    to.set_exact(from.value);
  else if (from.how == kind::prefix)
    to.set_prefix(from.value);
  else if (from.how == kind::suffix)
    to.set_suffix(from.value);
  else
    to.mutable_safe_regex()->set_regex(from.value);
}

void set_route_match(const route_match& from, wire::RouteMatch& to) {
  using kind = text_match::kind;
  if (from.path.how == kind::exact)
    to.set_path(from.path.value);
  else if (from.path.how == kind::regex)
    to.mutable_safe_regex()->set_regex(from.path.value);
  else
    to.set_prefix(from.path.value);
  if (from.ignores_case)
    to.mutable_case_sensitive();
  for (const auto& one : from.headers) {
    auto& made = *to.add_headers();
    made.set_name(one.name);
    made.set_invert_match(one.is_inverted);
    if (one.value.how == kind::present) {
      made.set_present_match(true);
      continue;
    }
    set_text_match(one.value, *made.mutable_string_match());
    // A request without the header does not have that value either.
    made.set_treat_missing_header_as_empty(one.is_inverted);
  }
  for (const auto& one : from.parameters) {
    auto& made = *to.add_query_parameters();
    made.set_name(one.name);
    if (one.value.how == kind::present)
      made.set_present_match(true);
    else
      set_text_match(one.value, *made.mutable_string_match());
  }
}

/// Envoy reads `%` in a value as the start of a variable.
void add_header_edits(
    const header_edits& from,
    google::protobuf::RepeatedPtrField<wire::Route::HeaderValueOption>& added,
    google::protobuf::RepeatedPtrField<std::string>& removed) {
  for (const auto* edits : {&from.set, &from.add})
    for (const auto& [name, value] : *edits) {
      auto& made = *added.Add();
      made.set_append_action(edits == &from.set ? overwrite_header : 0);
      made.mutable_header()->set_key(name);
      for (const char c : value)
        made.mutable_header()->mutable_value()->append(c == '%' ? 2 : 1, c);
    }
  removed.Add(from.remove.begin(), from.remove.end());
}

void set_targets(std::span<const target> all, wire::RouteAction& to) {
  if (all.size() == 1)
    return to.set_cluster(cluster_name(all[0].service, all[0].subset));
  for (const auto& one : all) {
    auto& made = *to.mutable_weighted_clusters()->add_clusters();
    made.set_name(cluster_name(one.service, one.subset));
    made.mutable_weight()->set_value(static_cast<std::uint64_t>(
        std::max(std::llround(one.share * total_route_weight), 1LL)));
  }
}

/// A gRPC client has no source address, so it hashes its channel instead.
void add_hash_input(client_kind client, const hash_input& from,
                    wire::RouteAction& to) {
  using kind = hash_input::kind;
  auto& made = *to.add_hash_policy();
  made.set_terminal(from.is_terminal);
  if (from.from == kind::header) {
    made.mutable_header()->set_name(from.name);
  } else if (from.from == kind::parameter) {
    made.mutable_query_parameter()->set_name(from.name);
  } else if (from.from == kind::cookie) {
    made.mutable_cookie()->set_name(from.name);
    made.mutable_cookie()->set_path(from.cookie_path);
    if (from.cookie_ttl)
      set_duration(*made.mutable_cookie()->mutable_ttl(), *from.cookie_ttl);
  } else if (client == client_kind::envoy) {
    made.mutable_connection_properties()->set_value(1);
  } else {
    made.mutable_filter_state()->set_name("io.grpc.channel_id");
  }
}

void set_retries(const retry_policy& from, wire::RouteAction& to) {
  if (from.retries == 0)
    return;
  auto& made = *to.mutable_retry_policy();
  made.set_retry_on(from.conditions);
  made.mutable_num_retries()->set_value(from.retries);
  if (from.per_try_timeout)
    set_duration(*made.mutable_per_try_timeout(), *from.per_try_timeout);
  made.mutable_retriable_status_codes()->Add(from.status_codes.begin(),
                                             from.status_codes.end());
}

void set_action(client_kind client, const route& from, wire::RouteAction& to) {
  set_targets(from.targets, to);
  to.set_prefix_rewrite(from.prefix_rewrite);
  for (const auto& one : from.hash_inputs)
    add_hash_input(client, one, to);
  const auto timeout = from.timeout.value_or(milliseconds{0});
  if (client == client_kind::grpc) {
    if (timeout > milliseconds{0})
      set_duration(
          *to.mutable_max_stream_duration()->mutable_max_stream_duration(),
          timeout);
    set_retries(from.retry.value_or(retry_policy{}), to);
    return;
  }
  // Envoy's default of 15 seconds would end streams.
  set_duration(*to.mutable_timeout(), timeout);
  if (from.idle_timeout)
    set_duration(*to.mutable_idle_timeout(), *from.idle_timeout);
  // These requests have not reached the instance, so repeating them is safe.
  set_retries(
      from.retry.value_or(retry_policy{
          .retries = 2, .conditions = "connect-failure,refused-stream"}),
      to);
}

std::string encode_connection_manager(std::string_view route_table,
                                      const config_source& routes_from) {
  wire::HttpConnectionManager out;
  out.set_stat_prefix("muster");
  out.mutable_rds()->set_route_config_name(std::string(route_table));
  set_config_source(*out.mutable_rds()->mutable_config_source(), routes_from);
  auto& router = *out.add_http_filters();
  router.set_name("envoy.filters.http.router");
  set_any(*router.mutable_typed_config(),
          "envoy.extensions.filters.http.router.v3.Router", {});
  return out.SerializeAsString();
}

} // namespace

std::string encode_routes(client_kind client, const service_key& service,
                          std::span<const route> routes,
                          const traffic_policy& own) {
  const route plain{.targets = {{service}}};
  const bool hashes =
      own.balancer == balancing::ring_hash || own.balancer == balancing::maglev;
  wire::VirtualHost out;
  for (auto one : routes.empty() ? std::span(&plain, 1) : routes) {
    if (hashes && one.hash_inputs.empty())
      one.hash_inputs = own.hash_inputs.empty() ? std::vector<hash_input>(1)
                                                : own.hash_inputs;
    auto& made = *out.add_routes();
    set_route_match(one.match, *made.mutable_match());
    set_action(client, one, *made.mutable_route());
    add_header_edits(one.request_headers,
                     *made.mutable_request_headers_to_add(),
                     *made.mutable_request_headers_to_remove());
    add_header_edits(one.response_headers,
                     *made.mutable_response_headers_to_add(),
                     *made.mutable_response_headers_to_remove());
  }
  // gRPC skips routes that cannot match a call, and rejects a host without any.
  if (client == client_kind::grpc && !routes.empty()
      && routes.back().match != route_match{}) {
    auto& last = *out.add_routes();
    last.mutable_match()->set_prefix("");
    last.mutable_non_forwarding_action();
  }
  return out.SerializeAsString();
}

std::set<std::string> clusters_of_routes(const std::string& encoded_routes) {
  wire::VirtualHost host;
  host.ParseFromString(encoded_routes);
  std::set<std::string> out;
  for (const auto& one : host.routes()) {
    if (!one.route().cluster().empty())
      out.insert(one.route().cluster());
    for (const auto& weighted : one.route().weighted_clusters().clusters())
      out.insert(weighted.name());
  }
  return out;
}

void append_unreachable_route(std::string& encoded_routes,
                              const std::string& cluster) {
  wire::VirtualHost host;
  auto& made = *host.add_routes();
  made.mutable_match()->set_prefix("");
  made.mutable_route()->set_cluster(cluster);
  host.AppendToString(&encoded_routes);
}

/// Joining two serialized messages merges them.
void append_virtual_host(std::string& table, std::string_view name,
                         std::span<const std::string> domains,
                         std::string_view encoded_routes) {
  wire::VirtualHost host;
  host.set_name(std::string(name));
  host.mutable_domains()->Add(domains.begin(), domains.end());
  wire::RouteConfiguration part;
  part.add_virtual_hosts(host.SerializeAsString().append(encoded_routes));
  table += part.SerializeAsString();
}

std::string start_route_table() {
  wire::RouteConfiguration out;
  out.set_ignore_port_in_host_matching(true);
  return out.SerializeAsString();
}

std::string encode_api_listener(std::string_view route_table) {
  wire::Listener out;
  set_any(*out.mutable_api_listener()->mutable_api_listener(),
          connection_manager_type, encode_connection_manager(route_table, {}));
  return out.SerializeAsString();
}

std::string encode_outbound_listener(std::string address, std::uint16_t port,
                                     const config_source& routes_from) {
  wire::Listener out;
  set_address(*out.mutable_address(), std::move(address), port);
  auto& filter = *out.add_filter_chains()->add_filters();
  filter.set_name("envoy.filters.network.http_connection_manager");
  set_any(*filter.mutable_typed_config(), connection_manager_type,
          encode_connection_manager(outbound_name, routes_from));
  return out.SerializeAsString();
}

} // namespace muster::xds
