#include "protocols/apis/xds/rules/rule_resolver.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "protocols/apis/xds/rules/names.hpp"
#include "protocols/apis/xds/rules/rule_reader.hpp"
#include "protocols/apis/xds/rules/rule_size.hpp"
#include "protocols/base/filter/literals.hpp"

namespace muster::xds {

namespace {

/// Of redirects and splits that lead to further ones.
constexpr std::size_t chain_length_max = 8;

/// Calls `visit` for each target and mirror.
template <class Routes, class Visit>
void visit_destinations(Routes& routes, const Visit& visit) {
  for (auto& one : routes)
    for (auto* list : {&one.targets, &one.mirrors})
      for (auto& goal : *list)
        visit(goal);
}

/// The old routes need the old definitions of their subsets.
void keep_routes(const service_key& service, const routing_map& before,
                 std::map<service_key, service_routing>& to) {
  const auto& old = *before.at(service);
  to[service].routes = old.routes;
  to[service].source = old.source;
  visit_destinations(old.routes, [&](const target& goal) {
    if (!goal.subset.empty())
      to[goal.service].subsets.emplace(
          goal.subset, before.at(goal.service)->subsets.at(goal.subset));
  });
}

std::string describe_missing(const service_key& service) {
  auto out = "the service " + canonical_name(service) + " does not exist";
  if (const auto meant = parse_platform_host(service.service))
    out += " (a rule for the namespace " + filter::quote(meant->space)
           + " must be published there)";
  return out;
}

} // namespace

traffic_policy overlaid(traffic_policy base, const traffic_policy& more) {
  const auto take = [&](auto... members) {
    ((base.*members = more.*members ? more.*members : base.*members), ...);
  };
  using of = traffic_policy;
  take(&of::balancer, &of::min_ring_size, &of::warmup, &of::by_locality);
  take(&of::uses_http2, &of::uses_client_protocol, &of::connect_timeout,
       &of::idle_timeout, &of::max_connection_duration,
       &of::max_requests_per_connection, &of::max_concurrent_streams,
       &of::tcp_probes, &of::http2_pings);
  take(&of::max_connections, &of::max_pending_requests, &of::max_requests,
       &of::max_retries);
  take(&of::consecutive_errors, &of::consecutive_gateway_errors,
       &of::consecutive_local_errors, &of::splits_local_errors,
       &of::max_ejection_percent, &of::min_health_percent,
       &of::ejection_interval, &of::base_ejection_time);
  if (more.balancer || !more.hash_inputs.empty())
    base.hash_inputs = more.hash_inputs;
  return base;
}

// -- names --------------------------------------------------------------------

std::optional<std::uint64_t> rule_resolver::age_of(const service_key& service) {
  const auto out = ages_ ? ages_(service) : std::optional<std::uint64_t>(0);
  existence.emplace(service, out.has_value());
  return out;
}

/// A service's own name can have dots, so the oldest service among the readings
/// of a host counts. A newcomer then cannot capture a rule.
service_key rule_resolver::service_meant_by(const service_key& host) {
  if (host.group != default_group)
    return host;
  auto readings = parse_short_host(host.service, host.space);
  const auto on_platform = parse_platform_host(host.service);
  const bool is_here = on_platform && on_platform->space == host.space;
  if (is_here)
    readings = {*on_platform};
  // Host headers ignore case.
  if (auto plain = ascii::lower(host.service); plain != host.service)
    readings.push_back({host.space, host.group, std::move(plain)});
  if (readings.empty())
    return host;
  auto oldest = age_of(host);
  auto out = !oldest && is_here ? *on_platform : host;
  std::vector<service_key> existing(oldest ? 1 : 0, host);
  for (auto& one : readings) {
    const auto age = age_of(one);
    if (!age)
      continue;
    existing.push_back(one);
    if (!oldest || *age < *oldest) {
      oldest = age;
      out = std::move(one);
    }
  }
  if (existing.size() > 1) {
    ambiguous_hosts_[host.service] = out;
    rivals.insert(std::move(existing));
  }
  return out;
}

void rule_resolver::add(const std::string& source,
                        const rule_document& document) {
  for (const auto& one : document.warnings)
    problems.push_back({source, one});
  for (const auto& one : document.notes)
    notes.push_back({source, one});
  for (auto rule : document.rules) {
    if (document.names_hosts) {
      rule.service = service_meant_by(rule.service);
      visit_destinations(rule.routes, [this](target& goal) {
        goal.service = service_meant_by(goal.service);
      });
    }
    // Istio's rules are meant to take precedence over Consul's entries.
    merge(source, rule, document.names_hosts);
  }
  for (const auto& [host, meant] : std::exchange(ambiguous_hosts_, {}))
    notes.push_back(
        {source, "the host " + filter::quote(host)
                     + " fits several services, and means the oldest, "
                     + canonical_name(meant)});
}

void rule_resolver::merge(const std::string& source, const service_rule& rule,
                          bool is_conflict_an_error) {
  auto& to = merged_.try_emplace(rule.service, merged{{rule.service}, source})
                 .first->second;
  to.all_sources.insert(source);
  const auto overridden = [&](const std::string& what) {
    problems.push_back({source,
                        "another rule already defines the " + what + " of "
                            + canonical_name(rule.service),
                        is_conflict_an_error});
  };
  const auto take = [&](auto member, const char* what) {
    if ((to.rule.*member).empty())
      to.rule.*member = rule.*member;
    else if (!(rule.*member).empty() && to.rule.*member != rule.*member)
      overridden(what);
  };
  if (to.rule.routes.empty()
      && (!rule.routes.empty() || !rule.splits.empty() || rule.redirect))
    to.source = source;
  take(&service_rule::routes, "routes");
  take(&service_rule::splits, "splits");
  take(&service_rule::default_subset, "default subset");
  for (const auto& [name, part] : rule.subsets)
    if (to.rule.subsets.size() >= field_items_max
        && !to.rule.subsets.contains(name)) {
      overridden("maximum of 256 subsets");
      break;
    } else if (to.rule.subsets.emplace(name, part).first->second != part) {
      overridden("subset " + name);
    }
  to.rule.policy = overlaid(rule.policy, to.rule.policy);
  if (overlaid(to.rule.policy, rule.policy) != to.rule.policy)
    overridden("traffic policy");
  if (!to.rule.redirect)
    to.rule.redirect = rule.redirect;
  if (!to.rule.request_timeout)
    to.rule.request_timeout = rule.request_timeout;
}

std::vector<service_key> rule_resolver::services() const {
  std::vector<service_key> out;
  out.reserve(merged_.size());
  for (const auto& [service, of] : merged_)
    out.push_back(service);
  return out;
}

// -- routes -------------------------------------------------------------------

const service_rule* rule_resolver::rule_of(const service_key& service) const {
  const auto found = merged_.find(service);
  return found == merged_.end() ? nullptr : &found->second.rule;
}

void rule_resolver::check_subset(const target& goal) const {
  const auto* rule = rule_of(goal.service);
  if (!goal.subset.empty()
      && (rule == nullptr || !rule->subsets.contains(goal.subset)))
    throw invalid_field("no rule defines the subset "
                        + filter::quote(goal.subset) + " of "
                        + canonical_name(goal.service));
}

/// As in Consul, a splitter can name its own service without recursion.
void rule_resolver::expand(target from, bool may_split, std::size_t depth,
                           std::size_t& steps, std::vector<target>& to) const {
  if (depth > chain_length_max || ++steps > 4 * field_items_max)
    throw invalid_field("the redirects and splits that lead to "
                        + canonical_name(from.service)
                        + " form a cycle, or are too many");
  const auto* rule = rule_of(from.service);
  if (rule != nullptr && from.subset.empty() && may_split
      && !rule->splits.empty()) {
    for (const auto& part : rule->splits)
      expand({part.service, part.subset, from.share * part.share},
             part.service != from.service, depth + 1, steps, to);
    return;
  }
  if (rule != nullptr && rule->redirect) {
    const auto& other = *rule->redirect;
    if (other.service != from.service)
      return expand({other.service, other.subset, from.share}, true, depth + 1,
                    steps, to);
    from.subset = other.subset.empty() ? from.subset : other.subset;
  }
  if (rule != nullptr && from.subset.empty())
    from.subset = rule->default_subset;
  check_subset(from);
  const auto same = std::ranges::find_if(to, [&](const target& one) {
    return one.service == from.service && one.subset == from.subset;
  });
  if (same != to.end())
    same->share += from.share;
  else
    to.push_back(std::move(from));
}

void rule_resolver::inherit(const target& goal, route& to) const {
  const auto* rule = rule_of(goal.service);
  if (rule == nullptr)
    return;
  if (!to.timeout)
    to.timeout = rule->request_timeout;
  if (to.hash_inputs.empty())
    to.hash_inputs =
        goal.subset.empty()
            ? rule->policy.hash_inputs
            : overlaid(rule->policy, rule->subsets.at(goal.subset).policy)
                  .hash_inputs;
}

std::vector<route> rule_resolver::routes_of(const service_rule& rule) {
  const std::vector<route> plain{{.targets = {{rule.service}}}};
  auto out = rule.routes.empty() ? plain : rule.routes;
  std::size_t bytes = 0;
  for (auto& one : out) {
    std::size_t steps = 0;
    for (auto& written : std::exchange(one.targets, {}))
      expand(std::move(written), true, 0, steps, one.targets);
    for (const auto& goal : one.targets)
      inherit(goal, one);
    for (const auto& goal : one.mirrors)
      check_subset(goal);
    // Splits and hash policies are copied into every route that reaches them.
    bytes += size_of(one);
    if (bytes > 2 * document_size_max
        || route_bytes_ + bytes > 2 * namespace_size_max)
      throw invalid_field("the routes of " + canonical_name(rule.service)
                          + " are too large with their splits and redirects");
  }
  if (out == plain)
    return {};
  route_bytes_ += bytes;
  return out;
}

void rule_resolver::note_broken(const merged& of) {
  broken_services.push_back(of.rule.service);
  std::vector open{of.rule.service};
  const auto follow = [&open](const target& goal) {
    open.push_back(goal.service);
  };
  while (!open.empty()) {
    const auto found = merged_.find(open.back());
    const bool is_new = behind_broken_routes_.insert(open.back()).second;
    open.pop_back();
    if (!is_new || found == merged_.end())
      continue;
    const auto& [rule, source, all_sources] = found->second;
    broken_sources.insert(all_sources.begin(), all_sources.end());
    visit_destinations(rule.routes, follow);
    std::ranges::for_each(rule.splits, follow);
    if (rule.redirect)
      follow(*rule.redirect);
  }
}

bool rule_resolver::affects_broken_routes(const rule_document& document) {
  return !broken_services.empty()
         && std::ranges::any_of(document.rules, [&](const service_rule& rule) {
              return behind_broken_routes_.contains(
                  document.names_hosts ? service_meant_by(rule.service)
                                       : rule.service);
            });
}

void rule_resolver::check_destinations(routings& all) {
  std::map<service_key, std::set<std::string>> sources_by_target;
  for (const auto& [service, routing] : all)
    visit_destinations(routing.routes,
                       [&, &from = routing](const target& goal) {
                         sources_by_target[goal.service].insert(from.source);
                       });
  for (const auto& [service, sources] : sources_by_target) {
    all[service].is_target = true;
    if (!age_of(service))
      for (const auto& source : sources)
        problems.push_back(
            {source, describe_missing(service) + ", so its routes fail"});
  }
  for (const auto& [service, of] : merged_)
    if (const auto& routing = all.at(service);
        !routing.is_target && !age_of(service))
      notes.push_back(
          {of.source,
           describe_missing(service)
               + (routing.routes.empty() ? ", so its rule has no effect yet"
                                         : ", so its name is only an alias")});
}

std::map<service_key, service_routing>
rule_resolver::resolve(std::initializer_list<const routing_map*> earlier) {
  routings out;
  for (const auto& [service, of] : merged_)
    out[service] = {{}, of.rule.policy, of.rule.subsets, of.source};
  for (const auto& [service, of] : merged_)
    try {
      out[service].routes = routes_of(of.rule);
    } catch (const invalid_field& cause) {
      note_broken(of);
      const auto* const before =
          std::ranges::find_if(earlier, [&key = service](const auto* one) {
            const auto known = one->find(key);
            return known != one->end() && !known->second->routes.empty();
          });
      const bool keeps = before != earlier.end();
      problems.push_back(
          {of.source,
           cause.what()
               + std::string(keeps ? "; the last valid routes stay"
                                   : "; the routes are not")
               + " in force",
           true});
      if (keeps)
        keep_routes(service, **before, out);
    }
  check_destinations(out);
  return out;
}

} // namespace muster::xds
