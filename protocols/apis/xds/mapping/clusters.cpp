#include "protocols/apis/xds/mapping/clusters.hpp"

#include <algorithm>
#include <chrono>
#include <limits>
#include <optional>
#include <string_view>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/apis/xds/mapping/wire_values.hpp"
#include "protocols/apis/xds/rules/names.hpp"
#include "protocols/apis/xds/rules/rule_reader.hpp"
#include "protocols/base/filter/literals.hpp"
#include "protocols/base/text/words.hpp"
#include "xds/cluster.pb.h"

namespace muster::xds {

namespace {

constexpr milliseconds default_connect_timeout{5'000};
constexpr milliseconds health_check_timeout{2'000};
constexpr milliseconds health_check_interval{5'000};
constexpr milliseconds unused_health_check_interval{60'000};
constexpr std::uint32_t unlimited = std::numeric_limits<std::uint32_t>::max();
constexpr std::uint32_t metadata_ms_max = 86'400'000;
constexpr std::size_t subset_selectors_max = 16;

// Values of Envoy's enums.
constexpr std::uint32_t strict_dns_type = 1;
constexpr std::uint32_t logical_dns_type = 2;
constexpr std::uint32_t eds_type = 3;
constexpr std::uint32_t prefer_ipv4 = 3;
constexpr std::uint32_t any_endpoint_fallback = 1;
constexpr std::uint32_t http2_codec = 1;

std::uint32_t lb_policy_number(balancing how) {
  constexpr std::uint32_t numbers[] = {0, 1, 3, 2, 5};
  return numbers[std::to_underlying(how)];
}

/// Reads a service's metadata, and reports the values that it ignores.
class metadata_reader {
public:
  metadata_reader(const naming::metadata_map& metadata,
                  std::vector<std::string>& problems)
      : metadata_(metadata), problems_(problems) {}

  std::string_view text(std::string_view key) const {
    return common::trim(metadata_.get(key));
  }

  void ignore(std::string_view key, std::string_view expected) const {
    problems_.push_back("the metadata " + std::string(key) + "="
                        + filter::quote(text(key).substr(0, 64))
                        + " is ignored: expected " + std::string(expected));
  }

  std::optional<std::uint32_t>
  count(std::string_view key, std::uint32_t low,
        std::uint32_t high = field_count_max) const {
    const auto out = parse_number<std::uint32_t>(text(key));
    if (out && *out >= low && *out <= high)
      return out;
    if (!text(key).empty())
      ignore(key, "a whole number from " + std::to_string(low) + " to "
                      + std::to_string(high));
    return std::nullopt;
  }

  std::optional<milliseconds> span(std::string_view key) const {
    const auto out = count(key, 1, metadata_ms_max);
    return out ? std::optional(milliseconds{*out}) : std::nullopt;
  }

private:
  const naming::metadata_map& metadata_;
  std::vector<std::string>& problems_;
};

traffic_policy policy_in(const metadata_reader& in) {
  traffic_policy out;
  out.balancer = balancing_named(in.text("lb_policy"));
  if (!out.balancer && !in.text("lb_policy").empty())
    in.ignore("lb_policy",
              "round_robin, least_request, random, ring_hash or maglev");
  if (const auto header = in.text("lb_hash_header"); is_token(header))
    out.hash_inputs.push_back({hash_input::kind::header, ascii::lower(header)});
  else if (!header.empty())
    in.ignore("lb_hash_header", "the name of a header");
  out.connect_timeout = in.span("connect_timeout_ms");
  out.max_connections = in.count("max_connections", 1);
  out.max_pending_requests = in.count("max_pending_requests", 1);
  out.max_requests = in.count("max_requests", 1);
  out.max_retries = in.count("max_retries", 0);
  out.consecutive_errors = in.count("outlier_consecutive_5xx", 1);
  out.ejection_interval = in.span("outlier_interval_ms");
  out.base_ejection_time = in.span("outlier_base_ejection_time_ms");
  out.max_ejection_percent = in.count("outlier_max_ejection_percent", 0, 100);
  return out;
}

void read_health_check(const metadata_reader& in, cluster_options& to) {
  using check = cluster_options::check;
  const auto wanted = ascii::lower(in.text("health_check"));
  if (!wanted.empty() && wanted != "true" && wanted != "false")
    in.ignore("health_check", "true or false");
  if (wanted != "true")
    return;
  const auto type = ascii::lower(in.text("health_check_type"));
  const auto path = in.text("health_check_path");
  if (!type.empty() && type != "http" && type != "grpc" && type != "tcp")
    return in.ignore("health_check_type", "http, grpc or tcp");
  if (!path.empty()
      && (!path.starts_with('/')
          || !ascii::is_made_of(path, "/-._~%?&=:@+,;!$")))
    return in.ignore("health_check_path", "a path that starts with /");
  to.health_check = type == "grpc"  ? check::grpc
                    : type == "tcp" ? check::tcp
                                    : check::http;
  if (!path.empty())
    to.check_path = path;
}

void read_subset_keys(const metadata_reader& in, cluster_options& to) {
  constexpr std::string_view name = "envoy.lb_subset_keys";
  for (auto selectors = in.text(name); !selectors.empty();) {
    std::vector<std::string> keys;
    for (auto rest = take_until(selectors, ';'); !rest.empty();)
      if (const auto key = common::trim(take_until(rest, ',')); !key.empty())
        keys.push_back(to_utf8(key));
    if (!keys.empty())
      to.subset_keys.push_back(std::move(keys));
  }
  if (to.subset_keys.size() > subset_selectors_max) {
    to.subset_keys.clear();
    in.ignore(name, "at most 16 groups of keys");
  }
}

/// An unhealthy instance gets no requests, so its protocol does not count.
void read_protocol(const metadata_reader& in, std::span<const endpoint> all,
                   cluster_options& to) {
  const bool has_healthy = std::ranges::any_of(all, &endpoint::is_healthy);
  bool has_http1 = false;
  bool has_http2 = false;
  for (const auto& one : all)
    if (one.is_healthy || !has_healthy)
      (is_http2_protocol(one.source->shown->metadata.get("protocol"))
           ? has_http2
           : has_http1) = true;
  if (is_http2_protocol(in.text("protocol")) || !in.text("gRPC_port").empty()
      || (has_http2 && !has_http1))
    to.policy.uses_http2 = true;
  else
    to.has_mixed_protocols = has_http2;
}

void set_limits(client_kind client, traffic_policy from, wire::Cluster& to) {
  if (client == client_kind::envoy) {
    // Envoy's default of 3 retries at a time fails most requests to a crashed
    // instance, and that of 1,024 connections is soon reached by WebSockets.
    from.max_retries = from.max_retries.value_or(unlimited);
    if (!from.max_connections && !from.max_pending_requests
        && !from.max_requests)
      from.max_connections = from.max_pending_requests = from.max_requests =
          unlimited;
  }
  wire::Cluster::CircuitBreakers::Thresholds limits;
  if (from.max_connections)
    limits.mutable_max_connections()->set_value(*from.max_connections);
  if (from.max_pending_requests)
    limits.mutable_max_pending_requests()->set_value(
        *from.max_pending_requests);
  if (from.max_requests)
    limits.mutable_max_requests()->set_value(*from.max_requests);
  if (from.max_retries)
    limits.mutable_max_retries()->set_value(*from.max_retries);
  if (limits.ByteSizeLong() != 0)
    *to.mutable_circuit_breakers()->add_thresholds() = std::move(limits);
}

void set_outlier_detection(const traffic_policy& from, wire::Cluster& to) {
  wire::Cluster::OutlierDetection out;
  if (from.consecutive_errors == 0U)
    out.mutable_enforcing_consecutive_5xx();
  else if (from.consecutive_errors)
    out.mutable_consecutive_5xx()->set_value(*from.consecutive_errors);
  if (const auto count = from.consecutive_gateway_errors.value_or(0)) {
    out.mutable_consecutive_gateway_failure()->set_value(count);
    out.mutable_enforcing_consecutive_gateway_failure()->set_value(100);
  }
  out.set_split_external_local_origin_errors(
      from.splits_local_errors.value_or(false));
  if (from.consecutive_local_errors == 0U)
    out.mutable_enforcing_consecutive_local_origin_failure();
  else if (const auto count = from.consecutive_local_errors)
    out.mutable_consecutive_local_origin_failure()->set_value(*count);
  if (from.ejection_interval)
    set_duration(*out.mutable_interval(), *from.ejection_interval);
  if (from.base_ejection_time)
    set_duration(*out.mutable_base_ejection_time(), *from.base_ejection_time);
  if (from.max_ejection_percent)
    out.mutable_max_ejection_percent()->set_value(*from.max_ejection_percent);
  if (out.ByteSizeLong() != 0)
    *to.mutable_outlier_detection() = std::move(out);
}

void adapt_outlier_detection_to_envoy(const traffic_policy& policy,
                                      std::span<const endpoint> all,
                                      wire::Cluster::OutlierDetection& to) {
  // Envoy would also eject by success rate, which nobody has asked for.
  to.mutable_enforcing_success_rate();
  if (to.split_external_local_origin_errors())
    to.mutable_enforcing_local_origin_success_rate();
  // The limit of 10 percent ejects none of fewer than ten instances. Ejecting
  // the only one would turn some failures into an outage.
  if (policy.max_ejection_percent != 0U
      && std::ranges::count_if(all, &endpoint::is_healthy) > 1)
    to.mutable_always_eject_one_host()->set_value(1);
}

void add_lb_extension(wire::LoadBalancingPolicy& to, std::string_view type,
                      std::string bytes = {}) {
  auto& made = *to.add_policies()->mutable_typed_extension_config();
  made.set_name(std::string(type.substr(0, type.find('.'))));
  set_any(*made.mutable_typed_config(),
          "envoy.extensions.load_balancing_policies." + std::string(type),
          std::move(bytes));
}

/// gRPC has neither Maglev nor random, and least request only in some
/// languages. It skips the policies of a list that it does not know.
void set_grpc_balancer(balancing how, wire::Cluster& to) {
  if (how == balancing::ring_hash || how == balancing::maglev)
    to.set_lb_policy(lb_policy_number(balancing::ring_hash));
  if (how != balancing::least_request)
    return;
  wire::WrrLocality by_locality;
  auto& within = *by_locality.mutable_endpoint_picking_policy();
  add_lb_extension(within, "least_request.v3.LeastRequest");
  add_lb_extension(within, "round_robin.v3.RoundRobin");
  add_lb_extension(*to.mutable_load_balancing_policy(),
                   "wrr_locality.v3.WrrLocality",
                   by_locality.SerializeAsString());
}

void add_health_check(const cluster_options& from, bool uses_http2,
                      wire::Cluster& to) {
  // Otherwise Envoy keeps a deregistered instance for as long as it responds.
  to.set_ignore_health_on_host_removal(true);
  auto& check = *to.add_health_checks();
  set_duration(*check.mutable_timeout(), health_check_timeout);
  set_duration(*check.mutable_interval(), health_check_interval);
  // Without a healthy instance there is no traffic, and Envoy would then check
  // only once a minute.
  set_duration(*check.mutable_no_traffic_interval(), health_check_interval);
  set_duration(*check.mutable_no_traffic_healthy_interval(),
               unused_health_check_interval);
  check.mutable_unhealthy_threshold()->set_value(2);
  check.mutable_healthy_threshold()->set_value(1);
  if (from.health_check == cluster_options::check::tcp) {
    check.mutable_tcp_health_check();
  } else if (from.health_check == cluster_options::check::grpc) {
    check.mutable_grpc_health_check()->set_authority(from.check_host);
  } else {
    auto& http = *check.mutable_http_health_check();
    http.set_host(from.check_host);
    http.set_path(from.check_path);
    http.set_codec_client_type(uses_http2 ? http2_codec : 0);
  }
}

void set_http2_options(const traffic_policy& from,
                       wire::HttpProtocolOptions::Http2& to) {
  if (const auto streams = from.max_concurrent_streams)
    to.mutable_max_concurrent_streams()->set_value(*streams);
  if (const auto& pings = from.http2_pings) {
    auto& made = *to.mutable_connection_keepalive();
    set_duration(*made.mutable_interval(), pings->interval);
    set_duration(*made.mutable_timeout(), pings->timeout);
  }
}

void set_http_options(const traffic_policy& from, bool uses_http2,
                      bool follows_client, wire::Cluster& to) {
  wire::HttpProtocolOptions::Common common;
  if (from.idle_timeout)
    set_duration(*common.mutable_idle_timeout(), *from.idle_timeout);
  if (const auto span = from.max_connection_duration)
    set_duration(*common.mutable_max_connection_duration(), *span);
  if (const auto count = from.max_requests_per_connection)
    common.mutable_max_requests_per_connection()->set_value(*count);
  wire::HttpProtocolOptions out;
  if (common.ByteSizeLong() != 0)
    *out.mutable_common_http_protocol_options() = std::move(common);
  else if (!uses_http2 && !follows_client)
    return;
  auto& versions = follows_client
                       ? *out.mutable_use_downstream_protocol_config()
                       : *out.mutable_explicit_http_config();
  if (follows_client || !uses_http2)
    versions.mutable_http_protocol_options();
  if (follows_client || uses_http2)
    set_http2_options(from, *versions.mutable_http2_protocol_options());
  constexpr std::string_view type =
      "envoy.extensions.upstreams.http.v3.HttpProtocolOptions";
  auto& entry = *to.add_typed_extension_protocol_options();
  entry.set_name(std::string(type));
  set_any(*entry.mutable_typed_config(), type, out.SerializeAsString());
}

void set_tcp_keepalive(const tcp_keepalive& from, wire::Cluster& to) {
  auto& out =
      *to.mutable_upstream_connection_options()->mutable_tcp_keepalive();
  if (from.probes)
    out.mutable_keepalive_probes()->set_value(*from.probes);
  if (from.idle_s)
    out.mutable_keepalive_time()->set_value(*from.idle_s);
  if (from.interval_s)
    out.mutable_keepalive_interval()->set_value(*from.interval_s);
}

void set_slow_start(const slow_start& from, balancing how, wire::Cluster& to) {
  if (how != balancing::round_robin && how != balancing::least_request)
    return;
  auto& out =
      how == balancing::round_robin
          ? *to.mutable_round_robin_lb_config()->mutable_slow_start_config()
          : *to.mutable_least_request_lb_config()->mutable_slow_start_config();
  set_duration(*out.mutable_slow_start_window(), from.window);
  if (from.aggression) {
    out.mutable_aggression()->set_default_value(*from.aggression);
    out.mutable_aggression()->set_runtime_key("muster.slow_start_aggression");
  }
  if (from.min_percent)
    out.mutable_min_weight_percent()->set_value(*from.min_percent);
}

void set_envoy_options(const cluster_options& from,
                       const traffic_policy& policy, wire::Cluster& to) {
  const auto how = policy.balancer.value_or(balancing::round_robin);
  to.set_lb_policy(lb_policy_number(how));
  if (policy.warmup)
    set_slow_start(*policy.warmup, how, to);
  // By default, the service's protection threshold alone decides when health
  // is disregarded.
  to.mutable_common_lb_config()->mutable_healthy_panic_threshold()->set_value(
      policy.min_health_percent.value_or(0));
  const bool uses_http2 = policy.uses_http2.value_or(false)
                          || from.health_check == cluster_options::check::grpc;
  set_http_options(policy, uses_http2,
                   policy.uses_client_protocol.value_or(
                       from.has_mixed_protocols && !uses_http2
                       && !policy.uses_http2.has_value()),
                   to);
  if (policy.tcp_probes)
    set_tcp_keepalive(*policy.tcp_probes, to);
  if (from.health_check != cluster_options::check::none)
    add_health_check(from, uses_http2, to);
  for (const auto& keys : from.subset_keys) {
    auto& subsets = *to.mutable_lb_subset_config();
    subsets.set_fallback_policy(any_endpoint_fallback);
    subsets.add_subset_selectors()->mutable_keys()->Add(keys.begin(),
                                                        keys.end());
  }
}

/// gRPC resolves only one name per cluster.
void set_dns_endpoints(client_kind client, std::span<const endpoint> all,
                       wire::Cluster& to) {
  const bool is_envoy = client == client_kind::envoy;
  to.set_type(is_envoy ? strict_dns_type : logical_dns_type);
  to.set_dns_lookup_family(prefer_ipv4);
  if (is_envoy) {
    // Envoy would hold back the updates of all services while it waits for a
    // silent name server.
    to.mutable_wait_for_warm_on_init();
  } else {
    const auto healthy = std::ranges::find_if(all, &endpoint::is_healthy);
    all = {healthy == all.end() ? all.begin() : healthy, 1};
  }
  to.mutable_load_assignment()->set_cluster_name("dns");
  add_endpoints(all, *to.mutable_load_assignment());
}

} // namespace

cluster_options options_of(const naming::service_view& service,
                           std::span<const endpoint> endpoints,
                           std::vector<std::string>& problems) {
  const metadata_reader in(service.definition.metadata, problems);
  cluster_options out;
  out.policy = policy_in(in);
  read_protocol(in, endpoints, out);
  read_health_check(in, out);
  if (ascii::is_made_of(service.key.service, "-._"))
    out.check_host = service.key.service;
  read_subset_keys(in, out);
  return out;
}

bool resolves_by_dns(client_kind client, std::span<const endpoint> endpoints) {
  if (client == client_kind::envoy)
    return std::ranges::any_of(endpoints, &endpoint::is_host_name);
  return !endpoints.empty()
         && std::ranges::all_of(endpoints, &endpoint::is_host_name);
}

std::string encode_cluster(client_kind client, const cluster_options& options,
                           const traffic_policy& policy,
                           std::span<const endpoint> endpoints) {
  wire::Cluster out;
  if (resolves_by_dns(client, endpoints)) {
    set_dns_endpoints(client, endpoints, out);
  } else {
    out.set_type(eds_type);
    set_config_source(*out.mutable_eds_cluster_config()->mutable_eds_config(),
                      {});
  }
  set_duration(*out.mutable_connect_timeout(),
               policy.connect_timeout.value_or(default_connect_timeout));
  set_limits(client, policy, out);
  set_outlier_detection(policy, out);
  if (client == client_kind::envoy && out.has_outlier_detection())
    adapt_outlier_detection_to_envoy(policy, endpoints,
                                     *out.mutable_outlier_detection());
  if (policy.balancer == balancing::ring_hash && policy.min_ring_size)
    out.mutable_ring_hash_lb_config()->mutable_minimum_ring_size()->set_value(
        *policy.min_ring_size);
  if (client == client_kind::envoy)
    set_envoy_options(options, policy, out);
  else
    set_grpc_balancer(policy.balancer.value_or(balancing::round_robin), out);
  return out.SerializeAsString();
}

} // namespace muster::xds
