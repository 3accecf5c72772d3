#include "protocols/apis/xds/rules/consul_rules.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include <boost/json/parse.hpp>

#include "actors/core/base/ascii.hpp"
#include "actors/core/catalog/names.hpp"
#include "protocols/apis/xds/rules/names.hpp"
#include "protocols/apis/xds/rules/rule_reader.hpp"

namespace muster::xds::consul_fields {

inline std::vector<std::string> tags_of(const naming::instance& one) {
  const auto found = one.metadata.find(catalog::tags_key);
  return found == one.metadata.end() ? std::vector<std::string>{}
                                     : catalog::read_tags(found->second);
}

inline const naming::instance& service_of(const filtered_instance& one) {
  return one.of;
}

} // namespace muster::xds::consul_fields

template <>
struct muster::filter::fields<muster::naming::instance>
    : fields_of<naming::instance> {
  static constexpr member all[] = {field<&naming::instance::metadata>("Meta"),
                                   field<&xds::consul_fields::tags_of>("Tags"),
                                   field<&naming::instance::ip>("Address"),
                                   field<&naming::instance::port>("Port")};
};

template <>
struct muster::filter::fields<muster::xds::filtered_instance>
    : fields_of<xds::filtered_instance> {
  static constexpr member all[] = {
      field<&xds::consul_fields::service_of>("Service")};
};

namespace muster::xds {

namespace {
namespace entries {

using kind = text_match::kind;

service_key service_named(std::string_view name) {
  const auto meant = catalog::parse_catalog_name(name);
  return {std::string(meant.space), std::string(meant.group),
          std::string(meant.name)};
}

/// Consul stores a duration of 0 for one that was not given.
std::optional<milliseconds> span_of(const strict_field& in) {
  const auto out = in.duration();
  return out == milliseconds{0} ? std::nullopt : out;
}

/// A negative timeout turns it off, as 0 does in Envoy.
std::optional<milliseconds> timeout_of(const strict_field& in) {
  return in.text().starts_with('-') ? milliseconds{0} : span_of(in);
}

target target_of(const strict_field& in, const service_key& self) {
  for (const auto* name : {"Namespace", "Partition"})
    if (const auto value = in[name].text();
        !value.empty() && value != "default")
      in[name].reject("only \"default\" is supported");
  for (const auto* name : {"Datacenter", "Peer", "SamenessGroup"})
    if (in[name])
      in[name].reject("this field is not supported");
  const auto service = in["Service"].text();
  target out{service.empty() ? self : service_named(service)};
  if (const auto name = in["ServiceSubset"])
    out.subset = checked_subset_name(name, name.text());
  return out;
}

text_match value_match(const strict_field& in) {
  const auto out = read_one_match(in, {{"Exact", kind::exact},
                                       {"Prefix", kind::prefix},
                                       {"Suffix", kind::suffix},
                                       {"Regex", kind::regex}});
  if (out.has_value() == in["Present"].flag())
    in.reject("exactly one kind of match is required");
  return out.value_or(text_match{});
}

route_match match_of(const strict_field& in) {
  route_match out{.ignores_case = in["CaseInsensitive"].flag()};
  if (auto path = read_one_match(in, {{"PathExact", kind::exact},
                                      {"PathPrefix", kind::prefix},
                                      {"PathRegex", kind::regex}}))
    out.path = std::move(*path);
  for (const auto& header : in["Header"].items()) {
    const bool is_inverted = header["Invert"].flag();
    out.headers.push_back(
        {.name = checked_header_name(header, header["Name"].text()),
         .value = value_match(header),
         .is_inverted = is_inverted,
         .requires_header = is_inverted && !header["Present"].flag()});
  }
  for (const auto& one : in["QueryParam"].items())
    out.parameters.push_back(
        {checked_token(one, one["Name"].text()), value_match(one)});
  std::string methods;
  for (const auto& one : in["Methods"].items()) {
    const auto method = ascii::upper(one.text());
    if (method.empty() || !ascii::is_made_of(method, ""))
      one.reject("invalid method");
    methods += (methods.empty() ? "" : "|") + method;
  }
  if (!methods.empty()) {
    const boost::json::value pattern(methods);
    out.headers.push_back(
        {":method",
         read_match(kind::regex, strict_field(&pattern, "Methods"))});
  }
  return out;
}

std::optional<retry_policy> retry_of(const strict_field& in) {
  retry_policy out;
  if (in["RetryOnConnectFailure"].flag())
    add_retry_condition(in, "connect-failure", out);
  for (const auto* list : {"RetryOn", "RetryOnStatusCodes"})
    for (const auto& one : in[list].items())
      add_retry_condition(one, one.text(), out);
  if (out.conditions.empty())
    return std::nullopt;
  out.retries = in["NumRetries"].count(0, 100).value_or(1);
  return out;
}

/// Consul rewrites `/api/x` to `/x` with the prefix `/api` and the replacement
/// `/`. Envoy would make that `//x`, unless a longer prefix matches first.
void add_route(route added, service_rule& to) {
  if (const auto& path = added.match.path; added.prefix_rewrite == "/"
                                           && path.how == kind::prefix
                                           && !path.value.ends_with('/'))
    to.routes.emplace_back(added).match.path.value += '/';
  to.routes.push_back(std::move(added));
}

void read_router(const strict_field& in, service_rule& to,
                 std::vector<std::string>& warnings) {
  const auto edits_of = [&warnings](const strict_field& headers) {
    auto edits = read_header_edits(headers["Set"], headers["Add"],
                                   headers["Remove"], warnings);
    // Consul sets a header after it has added to it.
    for (const auto& [name, value] : edits.set)
      if (edits.add.erase(name) != 0)
        warnings.push_back(headers["Add"][name].path()
                           + " has no effect, because Set replaces it");
    return edits;
  };
  for (const auto& one : in["Routes"].items()) {
    const auto how = one["Destination"];
    add_route({.origin = one.path(),
               .match = match_of(one["Match"]["HTTP"]),
               .targets = {target_of(how, to.service)},
               .timeout = timeout_of(how["RequestTimeout"]),
               .idle_timeout = timeout_of(how["IdleTimeout"]),
               .retry = retry_of(how),
               .prefix_rewrite = how["PrefixRewrite"].text(),
               .request_headers = edits_of(how["RequestHeaders"]),
               .response_headers = edits_of(how["ResponseHeaders"])},
              to);
  }
  to.routes.push_back({.targets = {{to.service}}});
}

void read_splitter(const strict_field& in, service_rule& to) {
  double sum = 0;
  for (const auto& one : in["Splits"].required().items()) {
    for (const auto* name : {"RequestHeaders", "ResponseHeaders"})
      if (one[name])
        one[name].reject("this field is not supported; use a service-router");
    auto& made = to.splits.emplace_back(target_of(one, to.service));
    made.share = one["Weight"].real(0, 100);
    sum += made.share;
  }
  if (std::abs(sum - 100) > 0.011)
    in["Splits"].reject("the weights must add up to 100");
  normalize_shares(in["Splits"], to.splits);
}

hash_input hash_input_of(const strict_field& in) {
  using from = hash_input::kind;
  hash_input out{.is_terminal = in["Terminal"].flag()};
  if (in["SourceIP"].flag())
    return out;
  const auto field = in["Field"].text();
  const auto name = in["FieldValue"];
  if (field != "header" && field != "cookie" && field != "query_parameter")
    in["Field"].reject("expected header, cookie or query_parameter");
  out.from = field == "header"   ? from::header
             : field == "cookie" ? from::cookie
                                 : from::parameter;
  out.name = field == "header" ? checked_header_name(name, name.text())
                               : checked_token(name, name.text());
  if (out.from != from::cookie)
    return out;
  const auto cookie = in["CookieConfig"];
  out.cookie_path = cookie["Path"].text();
  if (cookie["Session"].flag())
    out.cookie_ttl = milliseconds{0};
  else if (cookie["TTL"]) // in nanoseconds
    out.cookie_ttl =
        milliseconds(std::llround(cookie["TTL"].real(0, 3e16) / 1e6));
  return out;
}

void read_balancer(const strict_field& in, traffic_policy& to,
                   std::vector<std::string>& warnings) {
  if (const auto policy = in["Policy"]) {
    to.balancer = balancing_named(policy.text());
    if (!to.balancer)
      policy.reject("expected round_robin, least_request, random, ring_hash "
                    "or maglev");
  }
  to.min_ring_size =
      in["RingHashConfig"]["MinimumRingSize"].count(1, ring_size_max);
  for (const auto& one : in["HashPolicies"].items())
    to.hash_inputs.push_back(hash_input_of(one));
  // These stay in the policy, because another rule can choose the balancer.
  const bool uses_ring = to.balancer == balancing::ring_hash;
  if (to.min_ring_size && !uses_ring)
    warnings.push_back(in["RingHashConfig"].path()
                       + " has no effect unless Policy is ring_hash");
  if (!to.hash_inputs.empty() && !uses_ring && to.balancer != balancing::maglev)
    warnings.push_back(in["HashPolicies"].path()
                       + " has no effect unless Policy is ring_hash or maglev");
}

void read_resolver(const strict_field& in, service_rule& to,
                   std::vector<std::string>& warnings) {
  for (const auto& [name, one] : in["Subsets"].members()) {
    const subset made{.filter = one["Filter"].text(),
                      .is_only_passing = one["OnlyPassing"].flag()};
    if (const auto parsed = parse_subset_filter(made.filter); !parsed)
      one["Filter"].reject(parsed.error().message
                           + "; a filter can use Service.Meta, Service.Tags, "
                             "Service.Address and Service.Port");
    to.subsets.emplace(checked_subset_name(one, name), made);
  }
  to.default_subset = in["DefaultSubset"].text();
  if (!to.default_subset.empty() && !to.subsets.contains(to.default_subset))
    in["DefaultSubset"].reject("no such subset");
  if (const auto redirect = in["Redirect"])
    to.redirect = target_of(redirect, to.service);
  to.request_timeout = timeout_of(in["RequestTimeout"]);
  to.policy.connect_timeout = span_of(in["ConnectTimeout"]);
  read_balancer(in["LoadBalancer"], to.policy, warnings);
}

void read_service_defaults(const strict_field& in, service_rule& to,
                           std::vector<std::string>& warnings) {
  const auto protocol = in["Protocol"].text();
  if (is_http2_protocol(protocol))
    to.policy.uses_http2 = true;
  else if (!protocol.empty() && protocol != "http")
    warnings.push_back("Protocol " + filter::quote(protocol)
                       + " has no effect: only HTTP and gRPC are routed");
}

/// The protocol would also reach the services of other APIs, whose owners have
/// never seen this entry.
void read_proxy_defaults(const strict_field& in,
                         std::vector<std::string>& warnings) {
  if (const auto protocol = in["Config"]["protocol"].text();
      !protocol.empty() && ascii::lower(protocol) != "http")
    warnings.push_back("Config.protocol " + filter::quote(protocol)
                       + " has no effect; set Protocol in the service-defaults "
                         "of each service that needs HTTP/2");
}

/// No reader has to list what it ignores, so a new field cannot be forgotten.
void report_unused(const strict_field& entry,
                   std::vector<std::string>& warnings) {
  static constexpr std::string_view about_the_entry[] = {
      "Kind",      "Name", "Meta",        "Namespace",
      "Partition", "Hash", "CreateIndex", "ModifyIndex"};
  constexpr std::size_t listed_max = 32;
  auto paths = entry.unused_paths();
  std::erase_if(paths, [](std::string_view path) {
    return std::ranges::contains(about_the_entry, path);
  });
  for (std::size_t at = 0; at < std::min(paths.size(), listed_max); ++at)
    warnings.push_back(paths[at] + " has no effect");
  if (paths.size() > listed_max)
    warnings.push_back(std::to_string(paths.size() - listed_max)
                       + " more fields have no effect");
}

} // namespace entries
} // namespace

result<subset_filter> parse_subset_filter(std::string_view text) {
  return subset_filter::parse(text);
}

result<rule_document> read_consul_entry(std::string_view kind,
                                        std::string_view name,
                                        std::string_view json) {
  boost::json::error_code fault;
  const auto parsed = boost::json::parse(json, fault);
  if (fault)
    return fail(errc::invalid_argument, "invalid JSON: " + fault.message());
  used_fields used;
  const strict_field root(&parsed, {}, &used);
  rule_document out;
  service_rule made{.service = entries::service_named(name)};
  try {
    if (kind == "service-router") {
      entries::read_router(root, made, out.warnings);
    } else if (kind == "service-splitter") {
      entries::read_splitter(root, made);
    } else if (kind == "service-resolver") {
      entries::read_resolver(root, made, out.warnings);
    } else if (kind == "service-defaults") {
      entries::read_service_defaults(root, made, out.warnings);
    } else {
      entries::read_proxy_defaults(root, out.warnings);
    }
  } catch (const invalid_field& cause) {
    return fail(errc::invalid_argument, cause.what());
  }
  entries::report_unused(root, out.warnings);
  if (kind != "proxy-defaults")
    out.rules.push_back(std::move(made));
  return out;
}

} // namespace muster::xds
