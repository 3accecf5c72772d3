#include "protocols/apis/xds/mapping/routes.hpp"

#include <algorithm>
#include <cmath>
#include <utility>
#include <vector>

#include <re2/re2.h>

#include "protocols/apis/xds/mapping/listeners.hpp"
#include "protocols/apis/xds/mapping/wire_values.hpp"
#include "protocols/apis/xds/rules/header_values.hpp"
#include "protocols/apis/xds/rules/names.hpp"
#include "protocols/apis/xds/rules/rule_size.hpp"
#include "xds/route.pb.h"

namespace muster::xds {

namespace {

constexpr double total_route_weight = 10'000;
constexpr std::uint32_t overwrite_header = 2;
constexpr std::int64_t host_selection_attempts = 5;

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
    made.set_treat_missing_header_as_empty(one.can_match_absence());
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

/// gRPC sends only POST, and does not show its method to routes. An inverted
/// condition fails there if the header is absent, so that needs another route.
std::vector<route_match> matches_for_grpc(route_match from) {
  std::vector<named_match> headers;
  for (auto& one : from.headers)
    if (one.name != ":method")
      headers.push_back(std::move(one));
    else if (matches(one.value, "POST") == one.is_inverted)
      return {};
  from.headers = headers;
  std::vector out{std::move(from)};
  for (std::size_t at = 0; at < headers.size(); ++at) {
    if (!headers[at].can_match_absence() || matches(headers[at].value, "")
        || out.size() == std::size_t{1} << doubled_conditions_max)
      continue;
    for (std::size_t i = 0, count = out.size(); i < count; ++i) {
      auto if_absent = out[i];
      if_absent.headers[at].value = {};
      out.push_back(std::move(if_absent));
    }
  }
  return out;
}

void add_header_edits(
    const header_edits& from,
    google::protobuf::RepeatedPtrField<wire::Route::HeaderValueOption>& added,
    google::protobuf::RepeatedPtrField<std::string>& removed) {
  for (const auto* edits : {&from.set, &from.add})
    for (const auto& [name, value] : *edits) {
      auto& made = *added.Add();
      made.set_append_action(edits == &from.set ? overwrite_header : 0);
      made.mutable_header()->set_key(name);
      made.mutable_header()->set_value(envoy_header_value(value));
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

void set_share(wire::FractionalPercent& to, double share) {
  constexpr std::uint32_t of_a_million = 2;
  to.set_numerator(static_cast<std::uint32_t>(std::lround(share * 1e6)));
  to.set_denominator(of_a_million);
}

void set_retries(const retry_policy& from, wire::RouteAction& to) {
  if (from.retries == 0)
    return;
  auto& made = *to.mutable_retry_policy();
  made.set_retry_on(from.conditions);
  made.mutable_num_retries()->set_value(from.retries);
  if (from.per_try_timeout)
    set_duration(*made.mutable_per_try_timeout(), *from.per_try_timeout);
  if (from.backoff)
    set_duration(*made.mutable_retry_back_off()->mutable_base_interval(),
                 *from.backoff);
  made.mutable_retriable_status_codes()->Add(from.status_codes.begin(),
                                             from.status_codes.end());
}

void set_envoy_retries(const route& from, wire::RouteAction& to) {
  // These requests have not reached the instance, so repeating them is safe.
  const auto retry = from.retry.value_or(retry_policy{
      .retries = 2,
      .conditions = "connect-failure,refused-stream,reset-before-request",
      .avoids_previous_hosts = true});
  set_retries(retry, to);
  if (retry.retries == 0)
    return;
  auto& made = *to.mutable_retry_policy();
  if (retry.avoids_previous_hosts.value_or(from.hash_inputs.empty())) {
    auto& predicate = *made.add_retry_host_predicate();
    predicate.set_name("previous_hosts");
    set_any(*predicate.mutable_typed_config(),
            "envoy.extensions.retry.host.previous_hosts.v3."
            "PreviousHostsPredicate",
            {});
    made.set_host_selection_retry_max_attempts(host_selection_attempts);
  }
  if (retry.tries_lower_priorities) {
    wire::Number tries_per_priority;
    tries_per_priority.set_value(2);
    made.mutable_retry_priority()->set_name("previous_priorities");
    set_any(*made.mutable_retry_priority()->mutable_typed_config(),
            "envoy.extensions.retry.priority.previous_priorities.v3."
            "PreviousPrioritiesConfig",
            tries_per_priority.SerializeAsString());
  }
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
  to.set_host_rewrite_literal(from.host_rewrite);
  // Envoy's default of 15 seconds would end streams.
  set_duration(*to.mutable_timeout(), timeout);
  if (from.idle_timeout)
    set_duration(*to.mutable_idle_timeout(), *from.idle_timeout);
  set_envoy_retries(from, to);
  for (const auto& one : from.mirrors) {
    auto& made = *to.add_request_mirror_policies();
    made.set_cluster(cluster_name(one.service, one.subset));
    set_share(*made.mutable_runtime_fraction()->mutable_default_value(),
              one.share);
  }
}

void set_response(const local_response& from, wire::Route& to) {
  if (!from.is_redirect) {
    auto& made = *to.mutable_direct_response();
    made.set_status(from.status);
    if (!from.body.empty())
      made.mutable_body()->set_inline_string(from.body);
    return;
  }
  auto& made = *to.mutable_redirect();
  // Envoy numbers 301, 302, 303, 307 and 308 from 0.
  made.set_response_code(from.status - (from.status < 307 ? 301 : 304));
  made.set_scheme_redirect(from.scheme);
  made.set_host_redirect(from.host);
  made.set_port_redirect(from.port);
  made.set_path_redirect(from.path);
}

void add_fault(const fault_injection& from, wire::Route& to) {
  wire::HttpFault out;
  if (from.delay) {
    set_duration(*out.mutable_delay()->mutable_fixed_delay(), *from.delay);
    set_share(*out.mutable_delay()->mutable_percentage(), from.delay_share);
  }
  if (from.http_status)
    out.mutable_abort()->set_http_status(*from.http_status);
  else if (from.grpc_status)
    out.mutable_abort()->set_grpc_status(*from.grpc_status);
  if (out.has_abort())
    set_share(*out.mutable_abort()->mutable_percentage(), from.abort_share);
  auto& entry = *to.add_typed_per_filter_config();
  entry.set_name(std::string(fault_filter_name));
  set_any(*entry.mutable_typed_config(), fault_filter_type,
          out.SerializeAsString());
}

void add_route(client_kind client, const route& from, const route_match& match,
               wire::VirtualHost& to) {
  auto& made = *to.add_routes();
  set_route_match(match, *made.mutable_match());
  if (!from.response)
    set_action(client, from, *made.mutable_route());
  else if (client == client_kind::envoy)
    set_response(*from.response, made);
  else
    made.mutable_non_forwarding_action();
  if (from.fault)
    add_fault(*from.fault, made);
  add_header_edits(from.request_headers, *made.mutable_request_headers_to_add(),
                   *made.mutable_request_headers_to_remove());
  add_header_edits(from.response_headers,
                   *made.mutable_response_headers_to_add(),
                   *made.mutable_response_headers_to_remove());
}

} // namespace

bool applies_to(const route_match& match, const label_map& labels,
                std::string_view space) {
  return std::ranges::includes(labels, match.source_labels)
         && (match.source_namespace.empty()
             || names_namespace(match.source_namespace, space));
}

bool matches(const text_match& filter, std::string_view value) {
  switch (filter.how) {
  case text_match::kind::exact:
    return value == filter.value;
  case text_match::kind::prefix:
    return value.starts_with(filter.value);
  case text_match::kind::suffix:
    return value.ends_with(filter.value);
  case text_match::kind::regex:
    return RE2::FullMatch(std::string(value), RE2(filter.value, RE2::Quiet));
  case text_match::kind::present:
    break;
  }
  return true;
}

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
    if (client == client_kind::envoy)
      add_route(client, one, one.match, out);
    else
      for (const auto& match : matches_for_grpc(one.match))
        add_route(client, one, match, out);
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

} // namespace muster::xds
