#pragma once

#include <compare>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "actors/core/access/role.hpp"

/// Converts Nacos' permissions to policies.
namespace muster::accounts {

/// One permission of a role.
struct permission {
  /// Stored as given. `*` matches any characters, everything else is literal,
  /// and a leading colon means `public:`.
  std::string resource;
  std::string action; ///< r, w or rw
  auto operator<=>(const permission&) const = default;
};

/// Returns nullopt for a permission that has no effect.
std::optional<access::policy> policy_of(const permission& granted);

/// Builds a role that allows what any one of the permissions allows. Resources
/// that start with `console/` are reserved for administrators, whatever is
/// granted. It has no side effects.
std::shared_ptr<const access::role>
build_access_role(std::string role, std::span<const permission> permissions);

} // namespace muster::accounts
