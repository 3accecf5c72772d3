#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/conflux/access/gate.hpp"
#include "protocols/conflux/operations/operations.hpp"

/// What the routes of log-in, tenants and roles share.
namespace muster::conflux {

/// Empty if it is missing or no text.
std::string text_in(const json::object& given, std::string_view name);
/// Also one that was sent as a text. None: it is no whole number from 0 on.
std::optional<std::uint64_t> count_in(const json::value& given);

pb::Name whole(std::string_view tenant);

/// The tenant, if the caller is admitted to do that with all of it. Who
/// administers the whole door is not held up by its rate or its suspension.
awaitable<result<pb::Tenant>> enter(const call& by, act wants,
                                    std::string tenant);

/// A user who is about to get a role.
struct newcomer {
  std::string name;
  std::string hash = {};  ///< empty: the user is there already
  std::string drawn = {}; ///< the password, if none was given
};
/// Of `{username, password?}`. Changes nothing, and never leads to a change of
/// a user who exists.
awaitable<result<newcomer>> check_newcomer(const call& by, json::object given);
/// Makes the user if need be and gives the role; says so as an answer does.
awaitable<result<json::object>> welcome(const call& by, newcomer who,
                                        std::string tenant, std::string role);

/// The roles of a user that begin so, without that front.
json::array roles_of(const api::node& node, std::string_view user,
                     std::string_view front);

awaitable<http::response> log_in(common::context& request);
awaitable<http::response> refresh(common::context& request);

operation create_tenant, list_tenants, get_tenant, put_quotas, suspend_tenant,
    resume_tenant, tenant_status, add_application, list_applications,
    read_audit;
operation add_user, list_users, list_roles, user_roles, give_role, take_role;
operation list_permissions, add_permission, remove_permission, check_permission,
    reload_permissions;

} // namespace muster::conflux
