#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/apis/conflux/access/authorization.hpp"
#include "protocols/apis/conflux/operations/operations.hpp"
#include "protocols/base/fields/lenient_fields.hpp"

/// Login, tenant, user and role handlers of the Conflux config release API.
namespace muster::conflux {

/// Reads a non-negative integer, also from a string; otherwise returns nothing.
std::optional<std::uint64_t> count_in(const json::value& input);

pb::Name whole(std::string_view tenant);

/// Returns the tenant if the caller may perform the action on all of it. Its
/// rate limit and suspension do not apply to Conflux-wide administrators.
awaitable<result<pb::Tenant>> authorize_tenant(const call& by, act wants,
                                               std::string tenant);

/// A user who is about to get a role.
struct role_grantee {
  std::string name;
  std::string hash = {};               ///< empty if the user already exists
  std::string generated_password = {}; ///< the password, if none was given
};
/// Validates `{username, password?}`. It changes nothing, and its result never
/// causes an existing user to be modified.
awaitable<result<role_grantee>> validate_grantee(const call& by,
                                                 json::object input);
/// Creates the user if needed, grants the role and returns the response body.
awaitable<result<json::object>> create_user_with_role(const call& by,
                                                      role_grantee grantee,
                                                      std::string tenant,
                                                      std::string role);

/// Deletes the tenant's roles, with their permissions and assignments. Returns
/// whether there were any.
awaitable<result<bool>> remove_roles(const call& by, std::string tenant);

/// Returns the user's roles that start with `prefix`, without that prefix.
json::array roles_of(const api::node& node, std::string_view user,
                     std::string_view prefix);

awaitable<result<http::response>> log_in(common::context& request);
awaitable<result<http::response>> refresh(common::context& request);
/// Renders their errors without revealing which credential was wrong.
http::response login_error(const error& why);

operation create_tenant, list_tenants, get_tenant, put_quotas, suspend_tenant,
    resume_tenant, tenant_status, add_application, list_applications,
    read_audit;
operation delete_tenant, delete_application;
operation add_user, list_users, list_roles, user_roles, grant_user_role,
    revoke_user_role;
operation list_permissions, add_permission, remove_permission, check_permission,
    reload_permissions;

} // namespace muster::conflux
