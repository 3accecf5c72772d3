#include "protocols/apis/xds/mapping/explanation.hpp"

#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "protocols/apis/xds/mapping/routes.hpp"
#include "protocols/apis/xds/rules/names.hpp"
#include "protocols/base/filter/literals.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::xds {

namespace {
namespace explaining {

using kind = text_match::kind;

std::string describe(const text_match& wanted) {
  constexpr const char* verbs[] = {"be present", "be ", "start with ",
                                   "end with ", "match "};
  return verbs[std::to_underlying(wanted.how)]
         + (wanted.how == kind::present ? "" : filter::quote(wanted.value));
}

bool matches_path(const route_match& wanted, std::string_view whole) {
  // Only a prefix is compared with the query too.
  const auto path = wanted.path.how == kind::prefix
                        ? whole
                        : whole.substr(0, whole.find('?'));
  if (!wanted.ignores_case || wanted.path.how == kind::regex)
    return matches(wanted.path, path);
  return matches({wanted.path.how, ascii::lower(wanted.path.value)},
                 ascii::lower(path));
}

bool matches_header(const named_match& wanted, const label_map& headers) {
  const auto found = headers.find(wanted.name);
  if (found != headers.end())
    return matches(wanted.value, found->second) != wanted.is_inverted;
  return wanted.can_match_absence()
         && (wanted.value.how == kind::present || !matches(wanted.value, ""));
}

bool matches_parameter(const named_match& wanted, std::string_view path) {
  take_until(path, '?');
  while (!path.empty())
    if (auto value = take_until(path, '&');
        take_until(value, '=') == wanted.name)
      return matches(wanted.value, value);
  return false;
}

/// The first condition that the request fails, or "".
std::string mismatch_of(const route_match& wanted,
                        const example_request& request) {
  if (!matches_path(wanted, request.path))
    return "the path must " + describe(wanted.path);
  for (const auto& one : wanted.headers)
    if (!matches_header(one, request.headers))
      return "the header " + one.name + " must "
             + (one.requires_header ? "be present and " : "")
             + (one.is_inverted ? "not " : "") + describe(one.value);
  for (const auto& one : wanted.parameters)
    if (!matches_parameter(one, request.path))
      return "the query parameter " + one.name + " must " + describe(one.value);
  return {};
}

void describe_fault(const fault_injection& of, std::vector<std::string>& to) {
  if (of.delay)
    to.push_back("It delays " + percent_of(of.delay_share)
                 + " of the requests by " + std::to_string(of.delay->count())
                 + " ms.");
  if (const auto status = of.http_status ? of.http_status : of.grpc_status)
    to.push_back("It fails " + percent_of(of.abort_share)
                 + " of the requests with the status " + std::to_string(*status)
                 + ".");
}

void describe_effects(const route& of, client_kind client,
                      std::vector<std::string>& to) {
  if (of.fault)
    describe_fault(*of.fault, to);
  if (of.timeout > milliseconds{0})
    to.push_back("The timeout is " + std::to_string(of.timeout->count())
                 + " ms.");
  if (client == client_kind::grpc) {
    if (of.response)
      to.emplace_back("The call fails, because only Envoy can respond itself.");
    return;
  }
  if (of.response)
    to.push_back("Envoy responds with the status "
                 + std::to_string(of.response->status) + ".");
  if (!of.prefix_rewrite.empty())
    to.push_back("The matched part of the path becomes "
                 + filter::quote(of.prefix_rewrite) + ".");
  if (!of.host_rewrite.empty())
    to.push_back("The Host header becomes " + of.host_rewrite + ".");
  for (const auto& one : of.mirrors)
    to.push_back(cluster_name(one.service, one.subset) + " gets a copy of "
                 + percent_of(one.share) + " of the requests.");
}

/// Returns nullopt if no route matches.
std::optional<route> choose_route(const service_resources& service,
                                  const client_scope& scope,
                                  std::string_view home,
                                  const example_request& request,
                                  std::vector<std::string>& steps) {
  static const service_routing no_rules;
  const auto& routing = service.routing ? *service.routing : no_rules;
  if (!routing.routes.empty())
    steps.push_back("Its routes come from the " + routing.source + ".");
  bool has_routes = false;
  for (const auto& one : routing.routes) {
    const auto name = one.origin.empty() ? "The default route" : one.origin;
    if (!applies_to(one.match, scope.labels, home)) {
      steps.push_back(name
                      + " is for clients with other labels or another "
                        "namespace.");
      continue;
    }
    has_routes = true;
    const auto cause = mismatch_of(one.match, request);
    steps.push_back(
        name
        + (cause.empty() ? " matches." : " does not match: " + cause + "."));
    if (cause.empty())
      return one;
  }
  if (has_routes)
    return std::nullopt;
  steps.emplace_back("No rule has routes for it, so it gets all requests.");
  return route{.targets = {{service.key}}};
}

} // namespace explaining
} // namespace

std::string percent_of(double share) {
  auto out = std::to_string(std::round(share * 1e6) / 1e4);
  out.erase(out.find_last_not_of('0') + 1);
  out.erase(out.find_last_not_of('.') + 1);
  return out + "%";
}

result<example_request> parse_example(std::string_view url,
                                      std::string_view method,
                                      const std::vector<std::string>& headers) {
  constexpr std::string_view grpc_scheme = "xds:///";
  example_request out;
  for (std::string_view value : headers) {
    const bool has_colon = value.contains(':');
    const auto name = ascii::lower(common::trim(take_until(value, ':')));
    if (!has_colon || name.empty())
      return fail(errc::invalid_argument,
                  "invalid header: expected NAME: VALUE");
    // Envoy's versions differ in how they match a repeated header.
    if (!out.headers.emplace(name, common::trim(value)).second)
      return fail(errc::invalid_argument, "the header " + filter::quote(name)
                                              + " can be given only once");
  }
  auto rest = common::trim(url);
  if (rest.starts_with(grpc_scheme)) {
    out.kind = client_kind::grpc;
    out.host = rest.substr(grpc_scheme.size());
    out.path = (method.starts_with('/') ? "" : "/") + std::string(method);
    out.headers[":method"] = "POST";
  } else {
    rest = rest.substr(0, rest.find('#'));
    if (const auto end = rest.find("://"); end < rest.find_first_of("/?"))
      rest.remove_prefix(end + 3);
    const auto host = rest.substr(0, rest.find_first_of("/?"));
    rest.remove_prefix(host.size());
    const auto named = out.headers.extract("host");
    out.host = named ? named.mapped() : std::string(host);
    // The listener removes a final dot.
    if (const auto name = without_port(out.host); name.ends_with('.'))
      out.host.erase(name.size() - 1, 1);
    out.path = (rest.starts_with('/') ? "" : "/") + std::string(rest);
    out.headers.insert(
        {{":method", method.empty() ? "GET" : ascii::upper(method)},
         {":authority", out.host},
         {":path", out.path},
         {":scheme", "http"},
         {"x-forwarded-proto", "http"}});
  }
  if (out.host.empty())
    return fail(errc::invalid_argument,
                "invalid URL: expected http://HOST/PATH or xds:///TARGET");
  return out;
}

explanation explain(snapshot_ptr snapshot, const scope_ptr& scope,
                    const example_request& request) {
  service_entry_cache unused;
  const registry_view view(std::move(snapshot), scope, unused);
  const auto host = filter::quote(request.host);
  const std::string failure = request.kind == client_kind::envoy
                                  ? ", so Envoy responds with 404."
                                  : ", so the call fails.";
  explanation out;
  const auto* service = view.service_at(request.host);
  if (service == nullptr) {
    out.steps.push_back("The host " + host + " leads to no service" + failure);
    out.steps.push_back("Either none has it in the namespace "
                        + filter::quote(view.home())
                        + ", several groups have it, or you cannot read it.");
    return out;
  }
  out.service = service->name;
  out.steps.push_back("The host " + host + " is the service " + out.service
                      + ".");
  const auto chosen = explaining::choose_route(*service, *scope, view.home(),
                                               request, out.steps);
  if (!chosen) {
    out.steps.push_back("No route matches" + failure);
    return out;
  }
  explaining::describe_effects(*chosen, request.kind, out.steps);
  for (const auto& goal : chosen->targets) {
    auto& made = out.destinations.emplace_back(
        cluster_name(goal.service, goal.subset), goal.share);
    if (const auto* found = view.find_cluster(made.cluster)) {
      if (found->by_locality)
        out.steps.push_back(made.cluster
                            + " prefers instances by the client's locality.");
      made.instances = found->instances;
      made.healthy_instances = found->healthy_instances;
    }
    if (made.healthy_instances == 0)
      out.steps.push_back(made.cluster
                          + " has no healthy instance that you can "
                            "read, so its share fails.");
  }
  return out;
}

} // namespace muster::xds
