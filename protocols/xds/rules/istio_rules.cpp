#include "protocols/xds/rules/istio_rules.hpp"

#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/split.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/common/formats/syntax.hpp"
#include "protocols/common/text/words.hpp"
#include "protocols/frontend/fields/yaml_values.hpp"
#include "protocols/frontend/filter/literals.hpp"
#include "protocols/xds/rules/names.hpp"
#include "protocols/xds/rules/rule_reader.hpp"

namespace muster::xds {

namespace {
namespace istio {

using kind = text_match::kind;

constexpr std::size_t routes_max = 1024;
constexpr milliseconds positive{1};

struct place {
  std::string_view space;
  std::string_view domain_suffix;
};

service_key service_of(const rule_field& field, const place& in) {
  const auto host = field.required().text();
  if (host.contains('*'))
    field.reject("wildcard hosts are not supported");
  auto out = parse_name(host, in.space);
  for (auto& full : parse_full_host(host, in.domain_suffix))
    if (full.space == in.space
        || host.ends_with("." + std::string(in.domain_suffix))) {
      out = std::move(full);
      break;
    }
  if (out.space != in.space)
    field.reject("a rule can name only services of its own namespace, "
                 + filter::quote(in.space));
  if (out.service.empty() || out.group.empty())
    field.reject("invalid host " + filter::quote(host));
  return out;
}

/// An empty mapping only asks whether the value is present.
text_match string_match(const rule_field& in) {
  in.with_only({"exact", "prefix", "regex"});
  return read_one_match(in, {{"exact", kind::exact},
                             {"prefix", kind::prefix},
                             {"regex", kind::regex}})
      .value_or(text_match{});
}

route_match match_of(const rule_field& in) {
  in.with_only({"name", "uri", "ignoreUriCase", "method", "authority",
                "headers", "withoutHeaders", "queryParams"});
  route_match out{.ignores_case = in["ignoreUriCase"].flag()};
  if (auto path = string_match(in["uri"]); path.how != kind::present)
    out.path = std::move(path);
  for (const std::string name : {"method", "authority"})
    if (const auto value = in[name])
      out.headers.push_back({":" + name, string_match(value)});
  for (const auto& [name, value] : in["headers"].members())
    out.headers.push_back(
        {checked_header_name(value, name), string_match(value)});
  for (const auto& [name, value] : in["withoutHeaders"].members())
    out.headers.push_back(
        {checked_header_name(value, name), string_match(value), true});
  for (const auto& [name, value] : in["queryParams"].members())
    out.parameters.push_back({checked_token(value, name), string_match(value)});
  return out;
}

/// A destination's port is ignored, because each instance has its own.
std::vector<target> targets_of(const rule_field& list, const place& in) {
  std::vector<target> out;
  const auto items = list.required().items();
  for (const auto& one : items) {
    one.with_only({"destination", "weight"});
    const auto to = one["destination"];
    to.required().with_only({"host", "subset", "port"});
    auto& made = out.emplace_back(service_of(to["host"], in));
    if (const auto name = to["subset"])
      made.subset = checked_subset_name(name, name.text());
    if (items.size() > 1)
      made.share = one["weight"].count().value_or(0);
  }
  normalize_shares(list, out);
  return out;
}

retry_policy retry_of(const rule_field& in) {
  in.with_only({"attempts", "perTryTimeout", "retryOn"});
  retry_policy out{in["attempts"].count(0, 100).value_or(0),
                   in["perTryTimeout"].duration(positive)};
  auto conditions = in["retryOn"].text();
  if (conditions.empty()) // as in Istio
    conditions = "connect-failure,refused-stream,unavailable,cancelled";
  for (std::string_view rest = conditions; !rest.empty();)
    add_retry_condition(in["retryOn"], common::trim(take_until(rest, ',')),
                        out);
  return out;
}

header_edits edits_of(const rule_field& in) {
  in.with_only({"set", "add", "remove"});
  return read_header_edits(in["set"], in["add"], in["remove"]);
}

void add_routes(const rule_field& in, const place& at, std::vector<route>& to) {
  in.with_only(
      {"name", "match", "route", "timeout", "retries", "rewrite", "headers"});
  route made{.targets = targets_of(in["route"], at),
             .timeout = in["timeout"].duration()};
  if (const auto retries = in["retries"])
    made.retry = retry_of(retries);
  made.prefix_rewrite = in["rewrite"].with_only({"uri"})["uri"].text();
  const auto headers = in["headers"].with_only({"request", "response"});
  made.request_headers = edits_of(headers["request"]);
  made.response_headers = edits_of(headers["response"]);
  const auto matches = in["match"].items();
  if (to.size() + matches.size() > routes_max)
    in.reject("more than " + std::to_string(routes_max) + " matches in total");
  if (matches.empty())
    to.push_back(made);
  for (const auto& one : matches) {
    made.match = match_of(one);
    to.push_back(made);
  }
}

void add_virtual_service(const rule_field& spec, const place& at,
                         rule_document& to) {
  spec.with_only({"hosts", "http", "gateways"});
  for (const auto& gateway : spec["gateways"].items())
    if (gateway.text() != "mesh")
      gateway.reject("only the gateway \"mesh\" is supported");
  std::vector<route> routes;
  for (const auto& one : spec["http"].required().items())
    add_routes(one, at, routes);
  const auto hosts = spec["hosts"].required().items();
  if (hosts.size() * routes.size() > 4 * routes_max)
    spec["hosts"].reject("too many hosts for this many routes");
  for (const auto& host : hosts)
    to.rules.push_back({.service = service_of(host, at), .routes = routes});
}

void read_consistent_hash(const rule_field& in, traffic_policy& to) {
  in.with_only({"httpHeaderName", "httpCookie", "httpQueryParameterName",
                "useSourceIp", "minimumRingSize", "ringHash", "maglev"});
  in["maglev"].with_only({});
  to.balancer = in["maglev"] ? balancing::maglev : balancing::ring_hash;
  const auto ring = in["ringHash"].with_only({"minimumRingSize"});
  to.min_ring_size =
      (ring ? ring : in)["minimumRingSize"].count(1, ring_size_max);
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

void read_balancer(const rule_field& in, traffic_policy& to) {
  in.with_only({"simple", "consistentHash"});
  if (const auto hash = in["consistentHash"])
    read_consistent_hash(hash, to);
  if (const auto simple = in["simple"]) {
    to.balancer = balancing_named(simple.text());
    if (!to.balancer)
      simple.reject("expected ROUND_ROBIN, LEAST_REQUEST or RANDOM");
  }
}

traffic_policy policy_of(const rule_field& in) {
  in.with_only({"loadBalancer", "connectionPool", "outlierDetection"});
  traffic_policy out;
  read_balancer(in["loadBalancer"], out);
  const auto pool = in["connectionPool"].with_only({"tcp", "http"});
  const auto tcp = pool["tcp"].with_only({"maxConnections", "connectTimeout"});
  out.max_connections = tcp["maxConnections"].count(1);
  out.connect_timeout = tcp["connectTimeout"].duration(positive);
  const auto http =
      pool["http"].with_only({"http1MaxPendingRequests", "http2MaxRequests",
                              "maxRetries", "h2UpgradePolicy"});
  out.max_pending_requests = http["http1MaxPendingRequests"].count(1);
  out.max_requests = http["http2MaxRequests"].count(1);
  out.max_retries = http["maxRetries"].count();
  if (const auto upgrade = http["h2UpgradePolicy"].text();
      upgrade == "UPGRADE" || upgrade == "DO_NOT_UPGRADE")
    out.uses_http2 = upgrade == "UPGRADE";
  else if (!upgrade.empty() && upgrade != "DEFAULT")
    http["h2UpgradePolicy"].reject(
        "expected DEFAULT, UPGRADE or DO_NOT_UPGRADE");
  if (const auto outliers = in["outlierDetection"]) {
    outliers.with_only({"consecutive5xxErrors", "interval", "baseEjectionTime",
                        "maxEjectionPercent"});
    out.consecutive_errors =
        outliers["consecutive5xxErrors"].count(1).value_or(5);
    out.ejection_interval = outliers["interval"].duration(positive);
    out.base_ejection_time = outliers["baseEjectionTime"].duration(positive);
    out.max_ejection_percent = outliers["maxEjectionPercent"].count(0, 100);
  }
  return out;
}

service_rule destination_rule(const rule_field& spec, const place& at) {
  spec.with_only({"host", "trafficPolicy", "subsets"});
  service_rule out{.service = service_of(spec["host"], at),
                   .policy = policy_of(spec["trafficPolicy"])};
  for (const auto& one : spec["subsets"].items()) {
    one.with_only({"name", "labels", "trafficPolicy"});
    subset made{.policy = policy_of(one["trafficPolicy"])};
    for (const auto& [name, value] : one["labels"].members())
      made.labels[name] = value.text();
    const auto name = checked_subset_name(one["name"], one["name"].text());
    if (!out.subsets.emplace(name, std::move(made)).second)
      one["name"].reject("the subset is defined twice");
  }
  return out;
}

void add_document(const rule_field& in, const place& at, rule_document& to) {
  if (!in["apiVersion"].text().starts_with("networking.istio.io/"))
    in["apiVersion"].reject("expected networking.istio.io/v1");
  const auto what = in["kind"].text();
  if (what == "VirtualService")
    add_virtual_service(in["spec"].required(), at, to);
  else if (what == "DestinationRule")
    to.rules.push_back(destination_rule(in["spec"].required(), at));
  else
    in["kind"].reject("expected VirtualService or DestinationRule");
}

} // namespace istio
} // namespace

result<rule_document> read_istio_rules(std::string_view content,
                                       std::string_view space,
                                       std::string_view domain_suffix) {
  if (content.size() > rule_bytes_max)
    return fail(errc::invalid_argument,
                "the config is larger than 256 KiB; split it");
  if (!is_utf8(content))
    return fail(errc::invalid_argument, "the config is not UTF-8 text");
  if (const auto fault = common::check_syntax(common::syntax::yaml, content))
    return fail(errc::invalid_argument, "invalid YAML: " + fault->text());
  const auto documents =
      frontend::yaml_as_values(common::without_byte_order_mark(content));
  if (!documents)
    return std::unexpected(documents.error());
  if (documents->size() > rule_items_max)
    return fail(errc::invalid_argument,
                "the config has more than 256 documents; split it");
  rule_document out;
  std::size_t number = 0;
  try {
    for (const auto& each : *documents) {
      ++number;
      if (const rule_field root(&each); root)
        istio::add_document(root, {space, domain_suffix}, out);
    }
  } catch (const invalid_rule& cause) {
    const auto where = "document " + std::to_string(number) + ": ";
    return fail(errc::invalid_argument,
                (documents->size() > 1 ? where : "") + cause.what());
  }
  return out;
}

} // namespace muster::xds
