// Reads Istio's DestinationRule.
#include <chrono>
#include <utility>

#include "protocols/apis/xds/rules/istio_kinds.hpp"
#include "protocols/apis/xds/rules/names.hpp"

namespace muster::xds::istio {

namespace {
namespace policies {

constexpr milliseconds positive{1};
/// Linux refuses greater values.
constexpr std::uint32_t keepalive_seconds_max = 32'767;
constexpr std::uint32_t keepalive_probes_max = 127;

/// In Istio, a limit of 0 means the default.
std::optional<std::uint32_t> limit_of(const strict_field& in,
                                      std::uint32_t high = field_count_max) {
  const auto out = in.count(0, high);
  return out == 0U ? std::nullopt : out;
}

std::optional<bool> flag_of(const strict_field& in) {
  return in ? std::optional(in.flag()) : std::nullopt;
}

void read_consistent_hash(const strict_field& in, traffic_policy& to) {
  in.with_only({"httpHeaderName", "httpCookie", "httpQueryParameterName",
                "useSourceIp", "minimumRingSize", "ringHash", "maglev"});
  in["maglev"].with_only({});
  to.balancer = in["maglev"] ? balancing::maglev : balancing::ring_hash;
  const auto ring = in["ringHash"].with_only({"minimumRingSize"});
  to.min_ring_size =
      limit_of((ring ? ring : in)["minimumRingSize"], ring_size_max);
  using from = hash_input::kind;
  auto& input = to.hash_inputs.emplace_back();
  if (const auto header = in["httpHeaderName"]) {
    input = {from::header, checked_header_name(header, header.text())};
  } else if (const auto parameter = in["httpQueryParameterName"]) {
    input = {from::parameter, checked_token(parameter, parameter.text())};
  } else if (const auto cookie = in["httpCookie"]) {
    cookie.with_only({"name", "path", "ttl"});
    input = {from::cookie, checked_token(cookie, cookie["name"].text()),
             cookie["ttl"].duration(), cookie["path"].text()};
  }
}

locality_policy::distribution distribution_of(const strict_field& in) {
  in.with_only({"from", "to"});
  locality_policy::distribution out{in["from"].required().text(), {}};
  std::uint32_t sum = 0;
  for (const auto& [place, percent] : in["to"].members())
    sum += out.percents[place] = percent.count(0, 100).value_or(0);
  if (sum != 100)
    in["to"].reject("the weights must add up to 100");
  return out;
}

locality_policy locality_policy_of(const strict_field& in) {
  in.with_only({"enabled", "distribute", "failover", "failoverPriority"});
  locality_policy out{flag_of(in["enabled"]).value_or(true)};
  for (const auto& one : in["distribute"].items())
    out.distributions.push_back(distribution_of(one));
  for (const auto& one : in["failover"].items())
    out.next_region.emplace(
        one.with_only({"from", "to"})["from"].required().text(),
        one["to"].required().text());
  for (const auto& one : in["failoverPriority"].items())
    out.priority_labels.push_back(one.required().text());
  if (int{!out.distributions.empty()} + int{!out.next_region.empty()}
          + int{!out.priority_labels.empty()}
      > 1)
    in.reject("only one of distribute, failover and failoverPriority is "
              "allowed");
  return out;
}

slow_start warmup_of(const strict_field& in) {
  in.with_only({"duration", "aggression", "minimumPercent"});
  slow_start out{
      in["duration"].required().duration(positive).value_or(positive)};
  if (const auto aggression = in["aggression"])
    out.aggression = aggression.real(1, 100);
  if (const auto percent = in["minimumPercent"])
    out.min_percent = percent.real(0, 100);
  return out;
}

void read_balancer(const strict_field& in, config& at, traffic_policy& to) {
  in.with_only({"simple", "consistentHash", "localityLbSetting", "warmup",
                "warmupDurationSecs"});
  if (const auto hash = in["consistentHash"])
    read_consistent_hash(hash, to);
  if (const auto simple = in["simple"]) {
    to.balancer = balancing_named(simple.text());
    if (!to.balancer)
      simple.reject("expected ROUND_ROBIN, LEAST_REQUEST or RANDOM");
  }
  if (const auto places = in["localityLbSetting"])
    to.by_locality = locality_policy_of(places);
  if (const auto window = in["warmupDurationSecs"].duration(positive))
    to.warmup = slow_start{*window};
  if (const auto warmup = in["warmup"])
    to.warmup = warmup_of(warmup);
  if (to.warmup && to.balancer && to.balancer != balancing::round_robin
      && to.balancer != balancing::least_request)
    at.warn(in, "warmup has an effect only with ROUND_ROBIN or LEAST_REQUEST");
}

std::optional<std::uint32_t> keepalive_seconds(const strict_field& in) {
  const auto span = in.duration(positive);
  if (!span)
    return std::nullopt;
  const auto out = std::chrono::ceil<std::chrono::seconds>(*span).count();
  if (std::cmp_greater(out, keepalive_seconds_max))
    in.reject("expected at most 9 hours");
  return static_cast<std::uint32_t>(out);
}

void read_tcp_pool(const strict_field& in, traffic_policy& to) {
  in.with_only({"maxConnections", "connectTimeout", "tcpKeepalive",
                "maxConnectionDuration", "idleTimeout"});
  to.max_connections = limit_of(in["maxConnections"]);
  to.connect_timeout = in["connectTimeout"].duration(positive);
  to.max_connection_duration = in["maxConnectionDuration"].duration(positive);
  to.idle_timeout = in["idleTimeout"].duration();
  if (const auto probes = in["tcpKeepalive"]) {
    probes.with_only({"probes", "time", "interval"});
    to.tcp_probes = {limit_of(probes["probes"], keepalive_probes_max),
                     keepalive_seconds(probes["time"]),
                     keepalive_seconds(probes["interval"])};
  }
}

void read_http_pool(const strict_field& in, traffic_policy& to) {
  in.with_only({"http1MaxPendingRequests", "http2MaxRequests", "maxRetries",
                "h2UpgradePolicy", "maxRequestsPerConnection", "idleTimeout",
                "maxConcurrentStreams", "useClientProtocol", "http2KeepAlive"});
  to.max_pending_requests = limit_of(in["http1MaxPendingRequests"]);
  to.max_requests = limit_of(in["http2MaxRequests"]);
  to.max_retries = in["maxRetries"].count();
  to.max_requests_per_connection = limit_of(in["maxRequestsPerConnection"]);
  to.max_concurrent_streams = limit_of(in["maxConcurrentStreams"]);
  to.uses_client_protocol = flag_of(in["useClientProtocol"]);
  if (const auto idle = in["idleTimeout"])
    to.idle_timeout = idle.duration();
  if (const auto pings = in["http2KeepAlive"]) {
    pings.with_only({"interval", "timeout"});
    to.http2_pings = {
        pings["interval"].required().duration(positive).value_or(positive),
        pings["timeout"].required().duration(positive).value_or(positive)};
  }
  if (const auto upgrade = in["h2UpgradePolicy"].text();
      upgrade == "UPGRADE" || upgrade == "DO_NOT_UPGRADE")
    to.uses_http2 = upgrade == "UPGRADE";
  else if (!upgrade.empty() && upgrade != "DEFAULT")
    in["h2UpgradePolicy"].reject("expected DEFAULT, UPGRADE or DO_NOT_UPGRADE");
}

void read_outliers(const strict_field& in, traffic_policy& to) {
  in.with_only({"consecutive5xxErrors", "consecutiveGatewayErrors",
                "consecutiveErrors", "consecutiveLocalOriginFailures",
                "splitExternalLocalOriginErrors", "interval",
                "baseEjectionTime", "maxEjectionPercent", "minHealthPercent"});
  // The obsolete consecutiveErrors counted only the statuses 502 to 504.
  const auto obsolete = in["consecutiveErrors"].count();
  to.consecutive_errors =
      in["consecutive5xxErrors"].count().value_or(obsolete ? 0 : 5);
  const auto gateway = in["consecutiveGatewayErrors"].count();
  to.consecutive_gateway_errors = gateway ? gateway : obsolete;
  to.consecutive_local_errors = in["consecutiveLocalOriginFailures"].count();
  to.splits_local_errors = flag_of(in["splitExternalLocalOriginErrors"]);
  if (to.consecutive_local_errors && !to.splits_local_errors.value_or(false))
    in["consecutiveLocalOriginFailures"].reject(
        "this needs splitExternalLocalOriginErrors: true");
  to.ejection_interval = in["interval"].duration(positive);
  to.base_ejection_time = in["baseEjectionTime"].duration(positive);
  to.max_ejection_percent = in["maxEjectionPercent"].count(0, 100);
  to.min_health_percent = in["minHealthPercent"].count(0, 100);
}

traffic_policy policy_of(const strict_field& in, config& at) {
  // Ignoring it would send plain text where the author expects encryption.
  if (const auto tls = in["tls"]; tls && tls["mode"].text() != "DISABLE")
    tls.reject("Muster distributes no certificates, so only the mode DISABLE "
               "is supported");
  if (const auto ports = in["portLevelSettings"])
    ports.reject("a service has no ports in Muster; move the settings up to "
                 "trafficPolicy");
  in.with_only({"loadBalancer", "connectionPool", "outlierDetection", "tls"});
  traffic_policy out;
  read_balancer(in["loadBalancer"], at, out);
  const auto pool = in["connectionPool"].with_only({"tcp", "http"});
  read_tcp_pool(pool["tcp"], out);
  read_http_pool(pool["http"], out);
  if (const auto outliers = in["outlierDetection"])
    read_outliers(outliers, out);
  return out;
}

} // namespace policies
} // namespace

void add_destination_rule(const strict_field& spec, config& to) {
  spec.with_only({"host", "trafficPolicy", "subsets", "exportTo"});
  service_rule out{.service = service_of(spec["host"], to),
                   .policy = policies::policy_of(spec["trafficPolicy"], to)};
  for (const auto& one : spec["subsets"].items()) {
    one.with_only({"name", "labels", "trafficPolicy"});
    subset made{.labels = labels_of(one["labels"]),
                .policy = policies::policy_of(one["trafficPolicy"], to)};
    const auto name = checked_subset_name(one["name"], one["name"].text());
    if (!out.subsets.emplace(name, std::move(made)).second)
      one["name"].reject("the subset is defined twice");
  }
  to.document.rules.push_back(std::move(out));
}

} // namespace muster::xds::istio
