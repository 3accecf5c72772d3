#include "actors/core/consul_acl/permissions.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace muster::consul::acl {

namespace {

/// A rule's resource, and whether that is a prefix.
using subject = std::pair<std::string, bool>;
using levels = std::map<subject, level>;

void raise(level& what, level to) noexcept {
  what = std::max(what, to);
}

level intentions_after(level service) noexcept {
  return service == level::deny ? level::deny : level::read;
}

/// Intention rules are part of service rules. An unset level is derived from
/// the service's level, which is known only after all policies are merged.
void add_intentions(levels& all, std::span<const rule> rules) {
  levels services;
  levels said;
  for (const auto& each : rules) {
    if (each.of != kind::service)
      continue;
    const subject about{resource(kind::intention, each.name), each.is_prefix};
    raise(services[about], each.allows);
    raise(said[about], each.intentions);
  }
  for (const auto& [about, what] : said)
    all[about] = what == level::none ? intentions_after(services[about]) : what;
}

/// The operator level also applies to mesh and peering if they have no rules.
void add_operations(levels& all) {
  const auto found = all.find({resource(kind::operator_), false});
  if (found != all.end())
    for (const auto each : {kind::mesh, kind::peering})
      all.try_emplace({resource(each), false}, found->second);
}

/// The empty prefix is the least specific, so every rule overrides the default.
void add_default(levels& all) {
  all.try_emplace({"", true}, level::write);
  all.try_emplace({"config/", true}, level::deny);
  all.try_emplace({resource(kind::acl), false}, level::deny);
}

} // namespace

token_permissions::token_permissions(std::span<const rule> rules,
                                     default_policy otherwise) {
  levels all;
  for (const auto& each : rules)
    raise(all[{resource(each.of, each.name), each.is_prefix}], each.allows);
  add_intentions(all, rules);
  add_operations(all);
  if (otherwise == default_policy::allow)
    add_default(all);
  std::vector<access::policy> policies;
  for (const auto& [about, allows] : all) {
    const auto& [name, is_prefix] = about;
    policies.push_back({is_prefix ? access::pattern::below(name)
                                  : access::pattern::exactly(name),
                        actions(allows), access::effect::only});
    grants_.push_back({name, is_prefix, allows});
  }
  role_ = std::make_shared<const access::role>("consul", std::move(policies));
}

bool token_permissions::may_all(access::action action, kind of,
                                std::string_view begins) const {
  const auto front = resource(of, begins);
  const grant* covers = nullptr;
  for (const auto& each : grants_) {
    if (each.resource.starts_with(front)
        && !actions(each.allows).contains(action))
      return false;
    // The grants are sorted, so the longest prefix comes last.
    if (each.is_prefix && front.starts_with(each.resource))
      covers = &each;
  }
  return covers != nullptr && actions(covers->allows).contains(action);
}

access::principal_ptr make_principal(std::string accessor,
                                     const token_permissions& permissions) {
  return std::make_shared<const access::principal>(
      access::principal{.name = std::move(accessor),
                        .unbounded = false,
                        .roles = {permissions.role()},
                        .within = nullptr});
}

} // namespace muster::consul::acl
