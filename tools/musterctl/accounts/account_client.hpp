#pragma once

#include <string>

#include "actors/core/base/result.hpp"
#include "tools/musterctl/client/nacos_api.hpp"

/// Client for the users, roles and permissions API
/// (deploy/docs/reference/security/accounts.md). It uses Nacos' names.
namespace muster::ctl {

/// Returns an access token. Fails with `permission_denied` for a wrong user
/// name or password, and with `failed_precondition` if the node has
/// authentication disabled and therefore does not check passwords.
result<std::string> log_in(const node_client& at, const std::string& user,
                           const std::string& password);

/// The lists of users, role bindings and permissions.
extern const list_kind users;
extern const list_kind roles;
extern const list_kind permissions;

} // namespace muster::ctl
