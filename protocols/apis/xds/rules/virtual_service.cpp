// Reads Istio's VirtualService.
#include <algorithm>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "protocols/apis/xds/rules/istio_kinds.hpp"
#include "protocols/apis/xds/rules/rule_size.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::xds::istio {

namespace {
namespace routing {

using kind = text_match::kind;

constexpr std::size_t routes_max = 1024;
constexpr milliseconds positive{1};

/// The index is the code.
constexpr std::string_view grpc_statuses[] = {"OK",
                                              "CANCELLED",
                                              "UNKNOWN",
                                              "INVALID_ARGUMENT",
                                              "DEADLINE_EXCEEDED",
                                              "NOT_FOUND",
                                              "ALREADY_EXISTS",
                                              "PERMISSION_DENIED",
                                              "RESOURCE_EXHAUSTED",
                                              "FAILED_PRECONDITION",
                                              "ABORTED",
                                              "OUT_OF_RANGE",
                                              "UNIMPLEMENTED",
                                              "INTERNAL",
                                              "UNAVAILABLE",
                                              "DATA_LOSS",
                                              "UNAUTHENTICATED"};

/// An empty mapping only asks whether the value is present.
text_match string_match(const strict_field& in) {
  in.with_only({"exact", "prefix", "regex"});
  return read_one_match(in, {{"exact", kind::exact},
                             {"prefix", kind::prefix},
                             {"regex", kind::regex}})
      .value_or(text_match{});
}

/// Whether a list of gateways includes the clients of Muster.
bool includes_mesh(const strict_field& gateways, config& at) {
  const auto all = gateways.items();
  const auto others = std::ranges::count_if(
      all, [](const strict_field& one) { return one.text() != "mesh"; });
  const bool out = all.empty() || std::cmp_less(others, all.size());
  if (others != 0)
    at.warn(gateways,
            out ? "gateways are not supported, so only \"mesh\" counts"
                : "gateways are not supported, so this part of the "
                  "rule is ignored; add the gateway \"mesh\"");
  return out;
}

route_match match_of(const strict_field& in) {
  if (const auto port = in["port"])
    port.reject(
        "a service has no ports in Muster, so a route cannot match one");
  in.with_only({"name", "uri", "ignoreUriCase", "method", "authority",
                "headers", "withoutHeaders", "queryParams", "sourceLabels",
                "sourceNamespace", "gateways"});
  route_match out{.ignores_case = in["ignoreUriCase"].flag(),
                  .source_labels = labels_of(in["sourceLabels"]),
                  .source_namespace = in["sourceNamespace"].text()};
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
target target_of(const strict_field& in, const config& at) {
  in.required().with_only({"host", "subset", "port"});
  target out{service_of(in["host"], at)};
  if (const auto name = in["subset"])
    out.subset = checked_subset_name(name, name.text());
  return out;
}

std::vector<target> targets_of(const strict_field& list, const config& at) {
  std::vector<target> out;
  const auto items = list.required().items();
  for (const auto& one : items) {
    one.with_only({"destination", "weight"});
    auto& made = out.emplace_back(target_of(one["destination"], at));
    if (items.size() > 1)
      made.share = one["weight"].count().value_or(0);
  }
  normalize_shares(list, out);
  return out;
}

/// Older rules have a number where newer ones have `{value: NUMBER}`.
std::optional<double> share_of(const strict_field& percentage,
                               const strict_field& number) {
  if (percentage)
    return percentage.with_only({"value"})["value"].real(0, 100) / 100;
  return number ? std::optional(number.real(0, 100) / 100) : std::nullopt;
}

std::vector<target> mirrors_of(const strict_field& in, const config& at) {
  std::vector<target> out;
  if (const auto only = in["mirror"])
    out.emplace_back(target_of(only, at)).share =
        share_of(in["mirrorPercentage"], in["mirrorPercent"]).value_or(1);
  for (const auto& one : in["mirrors"].items()) {
    one.with_only({"destination", "percentage"});
    out.emplace_back(target_of(one["destination"], at)).share =
        share_of(one["percentage"], one["percent"]).value_or(1);
  }
  std::erase_if(out, [](const target& one) { return one.share <= 0; });
  return out;
}

std::uint32_t grpc_status_of(const strict_field& in) {
  const auto* const found = std::ranges::find(grpc_statuses, in.text());
  if (found == std::end(grpc_statuses))
    in.reject("expected the name of a gRPC status, such as UNAVAILABLE");
  return static_cast<std::uint32_t>(found - std::begin(grpc_statuses));
}

fault_injection fault_of(const strict_field& in, config& at) {
  const auto affected = [&at](const strict_field& part) {
    const auto share = share_of(part["percentage"], part["percent"]);
    if (!share)
      at.warn(part, "no request is affected, because percentage is not set");
    return share.value_or(0);
  };
  in.with_only({"delay", "abort"});
  fault_injection out;
  if (const auto delay = in["delay"]) {
    delay.with_only({"fixedDelay", "percentage", "percent"});
    out.delay = delay["fixedDelay"].required().duration(positive);
    out.delay_share = affected(delay);
  }
  if (const auto abort = in["abort"]) {
    abort.with_only({"httpStatus", "grpcStatus", "percentage", "percent"});
    out.http_status = abort["httpStatus"].count(200, 599);
    if (const auto status = abort["grpcStatus"])
      out.grpc_status = grpc_status_of(status);
    if (out.http_status.has_value() == out.grpc_status.has_value())
      abort.reject("expected either httpStatus or grpcStatus");
    out.abort_share = affected(abort);
  }
  return out;
}

retry_policy retry_of(const strict_field& in) {
  in.with_only({"attempts", "perTryTimeout", "retryOn", "backoff",
                "retryIgnorePreviousHosts", "retryRemoteLocalities"});
  retry_policy out{in["attempts"].count(0, 100).value_or(0),
                   in["perTryTimeout"].duration(positive)};
  auto conditions = in["retryOn"].text();
  if (conditions.empty()) // as in Istio
    conditions = "connect-failure,refused-stream,unavailable,cancelled";
  for (std::string_view rest = conditions; !rest.empty();)
    add_retry_condition(in["retryOn"], common::trim(take_until(rest, ',')),
                        out);
  out.backoff = in["backoff"].duration(positive);
  if (const auto avoids = in["retryIgnorePreviousHosts"])
    out.avoids_previous_hosts = avoids.flag();
  out.tries_lower_priorities = in["retryRemoteLocalities"].flag();
  return out;
}

std::string authority_of(const strict_field& in) {
  auto out = in.text();
  if (!ascii::is_made_of(out, "-._:[]"))
    in.reject("expected HOST or HOST:PORT");
  return out;
}

local_response redirect_of(const strict_field& in) {
  in.with_only({"uri", "authority", "scheme", "port", "redirectCode"});
  local_response out{.status = in["redirectCode"].count().value_or(301),
                     .is_redirect = true,
                     .scheme = in["scheme"].text(),
                     .host = authority_of(in["authority"]),
                     .path = in["uri"].text(),
                     .port = in["port"].count(1, 65'535).value_or(0)};
  if ((out.status < 301 || out.status > 303) && out.status != 307
      && out.status != 308)
    in["redirectCode"].reject("expected 301, 302, 303, 307 or 308");
  if (!out.scheme.empty() && out.scheme != "http" && out.scheme != "https")
    in["scheme"].reject("expected http or https");
  return out;
}

local_response direct_response_of(const strict_field& in) {
  in.with_only({"status", "body"});
  return {in["status"].required().count(200, 599).value_or(0),
          in["body"].with_only({"string"})["string"].text()};
}

void read_forwarding(const strict_field& in, const config& at, route& to) {
  to.targets = targets_of(in["route"], at);
  to.mirrors = mirrors_of(in, at);
  to.timeout = in["timeout"].duration();
  if (const auto retries = in["retries"])
    to.retry = retry_of(retries);
  const auto rewrite = in["rewrite"];
  to.prefix_rewrite = rewrite.with_only({"uri", "authority"})["uri"].text();
  to.host_rewrite = authority_of(rewrite["authority"]);
}

/// The route without its match.
route action_of(const strict_field& in, config& at) {
  route out{.origin = in.path()};
  if (const auto redirect = in["redirect"]) {
    in.with_only({"name", "match", "redirect", "headers"});
    out.response = redirect_of(redirect);
  } else if (const auto direct = in["directResponse"]) {
    in.with_only({"name", "match", "directResponse", "headers"});
    out.response = direct_response_of(direct);
  } else {
    // WebSockets always work, so the obsolete field for them changes nothing.
    in.with_only({"name", "match", "route", "timeout", "retries", "rewrite",
                  "headers", "fault", "mirror", "mirrors", "mirrorPercent",
                  "mirrorPercentage", "websocketUpgrade"});
    read_forwarding(in, at, out);
  }
  if (const auto fault = in["fault"])
    out.fault = fault_of(fault, at);
  const auto edits_of = [&at](const strict_field& of) {
    of.with_only({"set", "add", "remove"});
    return read_header_edits(of["set"], of["add"], of["remove"],
                             at.document.warnings);
  };
  const auto headers = in["headers"].with_only({"request", "response"});
  out.request_headers = edits_of(headers["request"]);
  out.response_headers = edits_of(headers["response"]);
  return out;
}

/// Each route is counted before it is copied, once for each host.
void add_routes(const strict_field& in, std::size_t hosts, config& at,
                std::vector<route>& to) {
  auto made = action_of(in, at);
  const auto add = [&] {
    if (to.size() == routes_max)
      in.reject("more than " + std::to_string(routes_max)
                + " matches in total");
    at.route_bytes += hosts * size_of(made);
    if (at.route_bytes > document_size_max)
      in.reject("the routes expand to more than 4 MiB, because each match of "
                "each host gets a copy; use fewer of them");
    to.push_back(made);
  };
  const auto matches = in["match"].items();
  if (matches.empty())
    add();
  for (const auto& one : matches)
    if (includes_mesh(one["gateways"], at)) {
      made.match = match_of(one);
      add();
    }
}

} // namespace routing
} // namespace

void add_virtual_service(const strict_field& spec, config& to) {
  if (!routing::includes_mesh(spec["gateways"], to))
    return;
  for (const auto* name : {"tcp", "tls"})
    if (spec[name])
      spec[name].reject("only HTTP and gRPC routes are supported");
  spec.with_only({"hosts", "http", "gateways", "exportTo"});
  const auto hosts = spec["hosts"].required().items();
  std::vector<route> routes;
  for (const auto& one : spec["http"].required().items())
    routing::add_routes(one, hosts.size(), to, routes);
  for (const auto& host : hosts)
    to.document.rules.push_back(
        {.service = service_of(host, to), .routes = routes});
}

} // namespace muster::xds::istio
