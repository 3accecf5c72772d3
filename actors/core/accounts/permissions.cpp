#include "actors/core/accounts/permissions.hpp"

#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/model/keys.hpp"

namespace muster::accounts {

namespace {

constexpr std::string_view for_admins = "console/";

/// The duties below `console/` that a role can get, each by its exact name.
struct delegable_duty {
  std::string_view resource;
  std::string_view actions;
};
constexpr delegable_duty delegable_duties[] = {{"console/backup", "rw"},
                                               {"console/emergency", "w"},
                                               {"console/policies", "r"}};

std::optional<std::string> delegated_actions(const permission& granted) {
  for (const auto& duty : delegable_duties) {
    if (duty.resource != granted.resource)
      continue;
    auto actions = granted.action;
    std::erase_if(actions,
                  [&](char letter) { return !duty.actions.contains(letter); });
    return actions;
  }
  return std::nullopt;
}

/// Read permission includes seeing the name in lists.
access::action_set actions_of(std::string_view text) {
  access::action_set out{};
  if (text.contains('r')) {
    out.add(access::action::read);
    out.add(access::action::list);
  }
  if (text.contains('w'))
    out.add(access::action::write);
  return out;
}

access::pattern pattern_of(const std::string& resource) {
  return access::pattern::glob(resource.starts_with(':')
                                   ? std::string(public_namespace) + resource
                                   : resource);
}

} // namespace

/// Other permissions below `console/` are dropped, so only a delegated duty is
/// more exact than the deny policy there.
std::optional<access::policy> policy_of(const permission& granted) {
  auto on = pattern_of(granted.resource);
  if (const auto actions = delegated_actions(granted))
    return access::policy{std::move(on), actions_of(*actions)};
  if (on.front().starts_with(for_admins))
    return std::nullopt;
  return access::policy{std::move(on), actions_of(granted.action)};
}

std::shared_ptr<const access::role>
build_access_role(std::string role, std::span<const permission> permissions) {
  std::vector<access::policy> policies;
  for (const auto& each : permissions)
    if (auto one = policy_of(each))
      policies.push_back(std::move(*one));
  policies.push_back({access::pattern::below(for_admins),
                      access::action_set::all(), access::effect::deny});
  return std::make_shared<const access::role>(std::move(role),
                                              std::move(policies));
}

} // namespace muster::accounts
