#pragma once

#include <string>

#include "actors/core/base/result.hpp"
#include "tools/musterctl/client/nacos_api.hpp"

/// The API of users, roles and permissions (deploy/docs/security/accounts.md),
/// by Nacos' names.
namespace muster::ctl {

/// A token. `permission_denied`: there is no such user with that password.
/// `failed_precondition`: the node has accounts switched off, so that a
/// password says nothing.
result<std::string> log_in(const node_client& at, const std::string& user,
                           const std::string& password);

/// Users, roles and who has them, or permissions.
extern const list_kind users;
extern const list_kind roles;
extern const list_kind permissions;

} // namespace muster::ctl
