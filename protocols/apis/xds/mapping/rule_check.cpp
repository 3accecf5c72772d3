#include "protocols/apis/xds/mapping/rule_check.hpp"

#include <set>
#include <utility>

#include "protocols/apis/xds/rules/istio_rules.hpp"
#include "protocols/apis/xds/rules/names.hpp"

namespace muster::xds {

namespace {

/// Of the services that a config has rules for, and of their destinations.
void warn_of_empty_subsets(const registry_snapshot& in, const rule_set& rules,
                           const std::set<service_key>& own, rule_check& to) {
  std::set<std::pair<service_key, std::string>> used;
  for (const auto& [service, routing] : rules.all())
    for (const auto& one : routing->routes)
      for (const auto& goal : one.targets)
        if (!goal.subset.empty() && goal.share > 0
            && (own.contains(service) || own.contains(goal.service)))
          used.emplace(goal.service, goal.subset);
  for (const auto& [service, name] : used)
    if (const auto found = in.services.find(canonical_name(service));
        found != in.services.end() && found->second->view
        && is_subset_empty(*found->second->view,
                           rules.routing_of(service)->subsets.at(name)))
      to.warnings.push_back("no instance belongs to the subset "
                            + cluster_name(service, name)
                            + ", so its routes fail");
}

} // namespace

rule_check check_rule_config(const registry_snapshot& in,
                             std::string_view space, std::string_view data_id,
                             std::string_view content) {
  const service_ages ages = [&in](const service_key& key) {
    const auto found = in.services.find(canonical_name(key));
    return found != in.services.end() && found->second->view
               ? std::optional(found->second->since)
               : std::nullopt;
  };
  const auto known = in.rules.find(space);
  auto rules = known != in.rules.end() ? *known->second : rule_set();
  const std::set before(rules.problems().begin(), rules.problems().end());
  const auto source = config_source_name(space, data_id);
  auto read = read_istio_rules(content, space, in.settings->domain_suffix);
  const bool is_valid = read.has_value();

  rule_check out;
  std::set<service_key> own;
  if (is_valid) {
    rule_resolver alone(ages);
    alone.add(source, *read);
    for (const auto& service : alone.services()) {
      out.services.push_back(canonical_name(service));
      own.insert(service);
    }
  }
  rules.put(source, std::move(read));
  rules.resolve(ages);
  // The other remarks on an invalid config are about its last valid version.
  for (const auto& one : rules.problems())
    if (one.source == source ? is_valid || one.is_error : !before.contains(one))
      (one.is_error ? out.errors : out.warnings)
          .push_back((one.source == source ? "" : one.source + ": ")
                     + one.message);
  warn_of_empty_subsets(in, rules, own, out);
  for (const auto& one : rules.notes())
    if (is_valid && one.source == source)
      out.notes.push_back(one.message);
  return out;
}

} // namespace muster::xds
