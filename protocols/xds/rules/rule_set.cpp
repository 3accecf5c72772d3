#include "protocols/xds/rules/rule_set.hpp"

#include <algorithm>
#include <utility>

#include "protocols/frontend/filter/literals.hpp"
#include "protocols/xds/rules/names.hpp"
#include "protocols/xds/rules/rule_reader.hpp"

namespace muster::xds {

namespace {

/// Of redirects and splits that lead to further ones.
constexpr std::size_t chain_length_max = 8;

} // namespace

traffic_policy overlaid(traffic_policy base, const traffic_policy& more) {
  const auto take = [&](auto... members) {
    ((base.*members = more.*members ? more.*members : base.*members), ...);
  };
  using of = traffic_policy;
  take(&of::balancer, &of::min_ring_size, &of::uses_http2, &of::connect_timeout,
       &of::max_connections, &of::max_pending_requests, &of::max_requests,
       &of::max_retries, &of::consecutive_errors, &of::max_ejection_percent,
       &of::ejection_interval, &of::base_ejection_time);
  if (more.balancer || !more.hash_inputs.empty())
    base.hash_inputs = more.hash_inputs;
  return base;
}

/// Combines the rules of all sources, and follows their references.
class rule_set::resolver {
public:
  explicit resolver(std::vector<problem>& problems) : problems_(problems) {}

  void add(const std::string& source, const service_rule& rule) {
    auto& to = merged_.try_emplace(rule.service, merged{{rule.service}, source})
                   .first->second;
    const auto take = [&](auto member, const char* what) {
      if ((rule.*member).empty() || to.rule.*member == rule.*member)
        return;
      if ((to.rule.*member).empty())
        to.rule.*member = rule.*member;
      else
        problems_.push_back({source, "another rule already defines the "
                                         + std::string(what) + " of "
                                         + canonical_name(rule.service)});
    };
    if (to.rule.routes.empty()
        && (!rule.routes.empty() || !rule.splits.empty() || rule.redirect))
      to.source = source;
    take(&service_rule::routes, "routes");
    take(&service_rule::splits, "splits");
    take(&service_rule::default_subset, "default subset");
    to.rule.subsets.insert(rule.subsets.begin(), rule.subsets.end());
    to.rule.policy = overlaid(rule.policy, to.rule.policy);
    if (!to.rule.redirect)
      to.rule.redirect = rule.redirect;
    if (!to.rule.request_timeout)
      to.rule.request_timeout = rule.request_timeout;
  }

  std::map<service_key, service_routing>
  resolve(const std::map<service_key, routing_ptr>& before) const {
    std::map<service_key, service_routing> out;
    for (const auto& [service, of] : merged_)
      out[service] = {{}, of.rule.policy, of.rule.subsets};
    for (const auto& [service, of] : merged_)
      try {
        out[service].routes = routes_of(of.rule);
      } catch (const invalid_rule& cause) {
        const auto known = before.find(service);
        const bool keeps =
            known != before.end() && !known->second->routes.empty();
        problems_.push_back(
            {of.source, cause.what()
                            + std::string(keeps ? "; the last valid routes stay"
                                                : "; the routes are not")
                            + " in force"});
        if (keeps)
          keep_routes(service, before, out);
      }
    return out;
  }

private:
  struct merged {
    service_rule rule;
    std::string source; ///< of the routes
  };

  const service_rule* rule_of(const service_key& service) const {
    const auto found = merged_.find(service);
    return found == merged_.end() ? nullptr : &found->second.rule;
  }

  /// The old routes need the old definitions of their subsets.
  static void keep_routes(const service_key& service,
                          const std::map<service_key, routing_ptr>& before,
                          std::map<service_key, service_routing>& to) {
    to[service].routes = before.at(service)->routes;
    for (const auto& one : before.at(service)->routes)
      for (const auto& goal : one.targets)
        if (!goal.subset.empty())
          to[goal.service].subsets.emplace(
              goal.subset, before.at(goal.service)->subsets.at(goal.subset));
  }

  /// As in Consul, a splitter can name its own service without recursion.
  void expand(target from, bool may_split, std::size_t depth,
              std::size_t& steps, std::vector<target>& to) const {
    if (depth > chain_length_max || ++steps > 4 * rule_items_max)
      throw invalid_rule("the redirects and splits that lead to "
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
        return expand({other.service, other.subset, from.share}, true,
                      depth + 1, steps, to);
      from.subset = other.subset.empty() ? from.subset : other.subset;
    }
    if (rule != nullptr && from.subset.empty())
      from.subset = rule->default_subset;
    if (!from.subset.empty()
        && (rule == nullptr || !rule->subsets.contains(from.subset)))
      throw invalid_rule("no rule defines the subset "
                         + filter::quote(from.subset) + " of "
                         + canonical_name(from.service));
    const auto same = std::ranges::find_if(to, [&](const target& one) {
      return one.service == from.service && one.subset == from.subset;
    });
    if (same != to.end())
      same->share += from.share;
    else
      to.push_back(std::move(from));
  }

  void inherit(const target& goal, route& to) const {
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

  std::vector<route> routes_of(const service_rule& rule) const {
    const std::vector<route> plain{{.targets = {{rule.service}}}};
    auto out = rule.routes.empty() ? plain : rule.routes;
    for (auto& one : out) {
      std::size_t steps = 0;
      for (auto& written : std::exchange(one.targets, {}))
        expand(std::move(written), true, 0, steps, one.targets);
      for (const auto& goal : one.targets)
        inherit(goal, one);
    }
    return out == plain ? std::vector<route>{} : out;
  }

  std::vector<problem>& problems_;
  std::map<service_key, merged> merged_;
};

void rule_set::put(const std::string& source, result<rule_document> read) {
  auto& state = sources_[source];
  if (read)
    state = {std::move(*read), {}};
  else
    state.rejection = std::move(read.error().message);
}

std::vector<service_key> rule_set::resolve() {
  problems_.clear();
  resolver combined(problems_);
  for (const auto& [source, state] : sources_) {
    if (!state.rejection.empty())
      problems_.push_back(
          {source, state.rejection
                       + (state.in_force ? "; the last valid version stays"
                                         : "; the rule is not")
                       + " in force"});
    if (!state.in_force)
      continue;
    for (const auto& warning : state.in_force->warnings)
      problems_.push_back({source, warning});
    for (const auto& rule : state.in_force->rules)
      combined.add(source, rule);
  }
  auto resolved = combined.resolve(routings_);
  std::vector<service_key> changed;
  std::erase_if(routings_, [&](const auto& each) {
    if (!resolved.contains(each.first))
      changed.push_back(each.first);
    return !resolved.contains(each.first);
  });
  for (auto& [service, routing] : resolved)
    if (auto& known = routings_[service]; !known || *known != routing) {
      known = std::make_shared<const service_routing>(std::move(routing));
      changed.push_back(service);
    }
  return changed;
}

rule_set::routing_ptr rule_set::routing_of(const service_key& service) const {
  const auto found = routings_.find(service);
  return found == routings_.end() ? nullptr : found->second;
}

} // namespace muster::xds
