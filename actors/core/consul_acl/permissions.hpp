#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/access/caller.hpp"
#include "actors/core/consul_acl/rules.hpp"

/// The permissions of a Consul ACL token.
namespace muster::consul::acl {

/// The setting `acl.default_policy`, which applies to resources without a rule.
/// It never grants access to ACLs or Nacos configs.
enum class default_policy : bool { deny, allow };

/// A token's merged policies, in the form that `access::may` needs. An exact
/// rule takes precedence over the longest prefix rule, and that over the
/// default. The object is immutable and thread-safe, and tokens with the same
/// policies can share it.
class token_permissions {
public:
  /// `rules` has the rules of all policies, in any order.
  token_permissions(std::span<const rule> rules, default_policy otherwise);

  const std::shared_ptr<const access::role>& role() const noexcept {
    return role_;
  }

  /// Whether the action is allowed on every name with this prefix, existing or
  /// not: the prefix's rule allows it, and no rule under the prefix denies it.
  /// Check this before deleting a key tree.
  bool may_all(access::action action, kind of, std::string_view begins) const;

private:
  struct grant {
    std::string resource;
    bool is_prefix;
    level allows;
  };

  std::vector<grant> grants_;
  std::shared_ptr<const access::role> role_;
};

/// Creates the principal for a token. Errors name it by `accessor`.
access::principal_ptr make_principal(std::string accessor,
                                     const token_permissions& permissions);

} // namespace muster::consul::acl
