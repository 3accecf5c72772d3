#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/consul_acl/rules.hpp"

/// Consul's built-in ACL policies and policy templates.
namespace muster::consul::acl {

/// A policy that always exists.
struct builtin_policy {
  std::string_view id;
  std::string_view name;
  std::string_view description;
  level allows; ///< applies to all resources
};

/// Returns `global-management` and `builtin/global-read-only`.
std::span<const builtin_policy> builtin_policies() noexcept;
/// Returns the policy's rules. The management policy also covers Nacos configs,
/// which shown_rules() does not mention.
std::vector<rule> rules_of(const builtin_policy& policy);
/// Returns the policy's `Rules` as clients see them.
std::string shown_rules(const builtin_policy& policy);

/// A rule for one name that is filled in later, or for all names.
struct template_rule {
  kind of;
  bool takes_name;
  level allows;
  std::string_view ending = {}; ///< appended to the name
};

/// A policy template for a common task.
struct policy_template {
  std::string_view name; ///< such as `builtin/service`
  std::string_view description;
  std::span<const template_rule> rules;

  bool takes_name() const noexcept;
  /// Returns the JSON Schema of the variables, or "" if there are none.
  std::string_view schema() const noexcept;
};

std::span<const policy_template> policy_templates() noexcept;
/// Returns null if no template has this name.
const policy_template* find_template(std::string_view name) noexcept;
/// Returns the rules for the named service or node. With the name `{{.Name}}`,
/// to_text() turns them into the template text that clients see.
std::vector<rule> fill_in(const policy_template& policy, std::string_view name);

} // namespace muster::consul::acl
