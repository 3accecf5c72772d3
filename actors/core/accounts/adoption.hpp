#pragma once

#include <string_view>

#include "actors/core/accounts/table_snapshot.hpp"
#include "actors/core/base/result.hpp"
#include "muster/command.pb.h"

/// Prechecks for adopting a user from an identity provider (LDAP, OIDC).
namespace muster::accounts {

/// Whether any user other than `but` is an administrator.
bool has_admin(const table_snapshot& in, std::string_view but = {});

/// Returns whether the command would change nothing and so need not be
/// proposed, or the error that it would fail with. It has no side effects.
result<bool> is_adopted(const table_snapshot& in, const pb::UserAdopt& command);

} // namespace muster::accounts
