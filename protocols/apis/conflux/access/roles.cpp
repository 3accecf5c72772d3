#include <algorithm>
#include <set>
#include <utility>

#include "actors/core/audit/text.hpp"
#include "actors/core/base/error_reason.hpp"
#include "actors/core/model/conflux/numbers.hpp"
#include "actors/core/permissions/conflux.hpp"
#include "muster/command.pb.h"
#include "protocols/apis/conflux/access/administration.hpp"
#include "protocols/base/async/ask.hpp"

/// The users, roles and permissions of tenants, stored as Muster accounts.
namespace muster::conflux {

namespace {

using muster::pb::Command;

/// Accounts accept permissions only for a role that some user has, but Conflux
/// users grant permissions first. This placeholder user therefore holds all
/// such roles. It has its own source, so it can never have a password.
constexpr std::string_view role_holder = "conflux/roles";

/// These limits are per tenant, because every node keeps the data in memory.
constexpr std::size_t permissions_max = 1'000;
constexpr std::size_t assignments_max = 10'000;
constexpr std::size_t user_bytes_max = 64;

result<accounts::table_snapshot_ptr> snapshot_for(const call& by) {
  auto table_snapshot = by.node.account_snapshot();
  if (!table_snapshot)
    return fail(errc::unavailable, "accounts are not loaded yet; retry later");
  return table_snapshot;
}

/// Returns whether the command's target already existed.
awaitable<result<bool>> propose(const call& by, Command command) {
  MUSTER_CO_TRY(by.require_checked("account change"));
  command.set_time_ms(to_unix_ms(by.node.time().wall()));
  api::change_accounts message{
      by.meta, std::make_shared<const Command>(std::move(command))};
  const auto done =
      co_await common::ask(by.node.account_cache(), std::move(message));
  MUSTER_CO_TRY(done);
  if (done->code != errc::ok)
    co_return std::unexpected(done->to_error());
  co_return done->existed;
}

awaitable<result<bool>> propose(const call& by, Command command,
                                std::string tenant, std::string detail) {
  auto done = co_await propose(by, std::move(command));
  record_in_audit_log(by, act::admin, whole(tenant),
                      done ? nullptr : &done.error(), detail);
  co_return done;
}

api_response verdict(bool is_changed, std::string_view yes,
                     std::string_view no) {
  return {200, json::object{{"success", is_changed},
                            {"message", is_changed ? yes : no}}};
}

api_response one_list(std::string_view name, json::array all) {
  json::object body;
  body[name] = std::move(all);
  return {200, std::move(body)};
}

/// Returns Muster's name for a role if the caller can grant it in that tenant.
result<std::string> role_to_give(const call& by, std::string_view tenant,
                                 std::string_view role) {
  if (is_global_role(role))
    MUSTER_TRY(admit(by, act::admin, {}, nullptr));
  return role_name(tenant, role);
}

result<void> check_assignments(const call& by, const std::string& tenant) {
  const auto table_snapshot = snapshot_for(by);
  MUSTER_TRY(table_snapshot);
  const auto front = roles_prefix(tenant);
  std::size_t count = 0;
  (*table_snapshot)
      ->roles_of_users()
      .visit({}, [&](const accounts::user_roles& one) {
        for (const auto& role : one.roles)
          count += role.starts_with(front) ? 1 : 0;
        return true;
      });
  if (count >= assignments_max)
    return fail(errc::resource_exhausted,
                "the quota of " + std::to_string(assignments_max)
                    + " role assignments per tenant is used up",
                error_reason::tenant_quota);
  return {};
}

awaitable<result<bool>> bind(const call& by, std::string tenant,
                             std::string user, std::string role) {
  auto detail = "give " + role + " to " + user;
  Command command;
  command.mutable_role_bind()->set_role(std::move(role));
  command.mutable_role_bind()->set_user(std::move(user));
  const auto done = co_await propose(by, std::move(command), std::move(tenant),
                                     std::move(detail));
  if (!done && done.error().code != errc::already_exists)
    co_return std::unexpected(done.error());
  co_return done.has_value();
}

result<void> check_new_name(std::string name) {
  // A local user with such a name would lock out the real one.
  if (name.starts_with("LDAP_") || name.starts_with("oauth_"))
    return fail(errc::invalid_argument,
                "names that begin with LDAP_ or oauth_ are reserved for LDAP "
                "and OpenID Connect users");
  std::ranges::replace(name, '@', '-');
  if (!is_plain_name(name, user_bytes_max))
    return fail(errc::invalid_argument, "username must have 1 to 64 letters, "
                                        "digits, '_', '-', '.' and '@'");
  return {};
}

template <class Visit>
void visit_roles(const accounts::table_snapshot& table_snapshot,
                 const std::string& front, const Visit& visit) {
  table_snapshot.roles().visit(front, [&](const accounts::role& one) {
    if (!one.name.starts_with(front))
      return false;
    visit(one);
    return true;
  });
}

/// The roles with that prefix that have permissions or users.
std::set<std::string>
roles_below(const accounts::table_snapshot& table_snapshot,
            const std::string& prefix) {
  std::set<std::string> out;
  visit_roles(table_snapshot, prefix,
              [&out](const accounts::role& role) { out.insert(role.name); });
  table_snapshot.roles_of_users().visit({},
                                        [&](const accounts::user_roles& user) {
                                          for (const auto& role : user.roles)
                                            if (role.starts_with(prefix))
                                              out.insert(role);
                                          return true;
                                        });
  return out;
}

/// Also removes the role's permissions and assignments.
Command removal_of(const std::string& role) {
  Command out;
  out.mutable_role_unbind()->set_role(role);
  return out;
}

json::array names_below(const accounts::user_roles& of,
                        std::string_view front) {
  json::array out;
  for (const std::string_view one : of.roles)
    if (one.starts_with(front))
      out.emplace_back(one.substr(front.size()));
  return out;
}

/// In the short form, the tenant may be taken from the resource.
std::string tenant_named(const json::object& given) {
  for (const auto* name : {"tenant", "tenant_id"})
    if (auto found = string_at(given, name); !found.empty())
      return found;
  constexpr std::string_view front = "/tenants/";
  const auto resource = string_at(given, "resource");
  if (!resource.starts_with(front))
    return {};
  return resource.substr(front.size(),
                         resource.find('/', front.size()) - front.size());
}

struct grant {
  std::string tenant;
  std::string role;
  accounts::permission what;

  std::string told(std::string_view verb) const {
    return std::string(verb) + " " + role + ": " + what.resource;
  }
  template <class Message>
  void write(Message& to) const {
    to.set_role(role);
    to.set_resource(what.resource);
    to.set_action(what.action);
  }
};

result<act> act_in(const json::object& given) {
  if (const auto found = act_named(string_at(given, "action")))
    return *found;
  return fail(errc::invalid_argument,
              "invalid action '" + audit::clip(string_at(given, "action"))
                  + "': expected read, write, delete, list, publish or admin");
}

awaitable<result<grant>> grant_of(const call& by, json::object given) {
  auto name = tenant_named(given);
  if (name.empty())
    co_return fail(errc::invalid_argument, "tenant is missing");
  const auto tenant =
      co_await authorize_tenant(by, act::admin, std::move(name));
  MUSTER_CO_TRY(tenant);
  const auto word = string_at(given, "role");
  if (is_global_role(word))
    co_return fail(errc::invalid_argument,
                   "the permissions of the built-in role " + word
                       + " cannot be changed");
  auto role = role_name(tenant->name(), word);
  const auto does = act_in(given);
  MUSTER_CO_TRY(role);
  MUSTER_CO_TRY(does);
  auto what =
      permission_of(tenant->name(), string_at(given, "resource"), *does);
  MUSTER_CO_TRY(what);
  co_return grant{tenant->name(), std::move(*role), std::move(*what)};
}

result<void> check_room(const call& by, const std::string& tenant) {
  const auto table_snapshot = snapshot_for(by);
  MUSTER_TRY(table_snapshot);
  std::size_t count = 0;
  visit_roles(
      **table_snapshot, roles_prefix(tenant),
      [&](const accounts::role& one) { count += one.permissions.size(); });
  if (count >= permissions_max)
    return fail(errc::resource_exhausted,
                "the quota of " + std::to_string(permissions_max)
                    + " permissions per tenant is used up",
                error_reason::tenant_quota);
  return check_assignments(by, tenant);
}

Command hold(const std::string& role) {
  Command out;
  auto& adopt = *out.mutable_user_adopt();
  adopt.set_name(std::string(role_holder));
  adopt.set_source("conflux");
  adopt.add_managed_roles(role);
  adopt.add_roles(role);
  return out;
}

/// All users can query their own permissions.
awaitable<result<void>> may_ask_about(const call& by, std::string user,
                                      std::string tenant) {
  if (!user.empty() && user == by.caller.who->name) {
    by.mark_checked();
    co_return result<void>{};
  }
  MUSTER_CO_TRY(co_await authorize_tenant(by, act::admin, std::move(tenant)));
  co_return result<void>{};
}

result<bool> is_allowed(const access::caller& who, const std::string& tenant,
                        const json::object& given) {
  const auto resource = string_at(given, "resource");
  if ((resource + "/").starts_with("/tenants/" + tenant + "/cluster/")) {
    const auto wants = cluster_act_named(string_at(given, "action"));
    if (!wants)
      return fail(errc::invalid_argument,
                  "invalid action '" + audit::clip(string_at(given, "action"))
                      + "': expected add_node, remove_node, view_metrics, "
                        "change_config or admin");
    return may(who, *wants);
  }
  const auto wants = act_in(given);
  const auto what = name_of_object(resource);
  MUSTER_TRY(wants);
  MUSTER_TRY(what);
  // A tenant's administrator must not learn permissions in other tenants.
  return what->tenant() == tenant && may(who, *wants, *what);
}

} // namespace

json::array roles_of(const api::node& node, std::string_view user,
                     std::string_view prefix) {
  const auto table_snapshot = node.account_snapshot();
  const auto found =
      table_snapshot ? table_snapshot->roles_of_users().find(user) : nullptr;
  return found ? names_below(*found, prefix) : json::array{};
}

awaitable<result<role_grantee>> validate_grantee(const call& by,
                                                 json::object input) {
  const auto table_snapshot = snapshot_for(by);
  MUSTER_CO_TRY(table_snapshot);
  role_grantee out{string_at(input, "username")};
  if (out.name.empty())
    out.name = string_at(input, "name");
  const bool has_password = !input["password"].is_null();
  if ((*table_snapshot)->users().find(out.name)) {
    if (has_password)
      co_return fail(errc::already_exists,
                     "user " + out.name
                         + " already exists; omit the password to assign the "
                           "role to the existing user");
    co_return out;
  }
  MUSTER_CO_TRY(check_new_name(out.name));
  if (!by.shared.authn)
    co_return fail(errc::failed_precondition,
                   "accounts are not enabled on this node");
  if (!has_password)
    out.generated_password = common::authenticator::generate_password();
  auto password =
      has_password ? string_at(input, "password") : out.generated_password;
  auto hash = co_await by.shared.authn->hash(std::move(password));
  MUSTER_CO_TRY(hash);
  out.hash = std::move(*hash);
  co_return out;
}

awaitable<result<json::object>> create_user_with_role(const call& by,
                                                      role_grantee grantee,
                                                      std::string tenant,
                                                      std::string role) {
  auto full_name = role_to_give(by, tenant, role);
  MUSTER_CO_TRY(full_name);
  MUSTER_CO_TRY(check_assignments(by, tenant));
  if (!grantee.hash.empty()) {
    Command command;
    auto& put = *command.mutable_user_put();
    put.set_name(grantee.name);
    put.set_mode(muster::pb::UserPut::CREATE);
    put.set_password_hash(grantee.hash);
    MUSTER_CO_TRY(co_await propose(by, std::move(command), tenant,
                                   "make " + grantee.name));
  }
  MUSTER_CO_TRY(co_await bind(by, tenant, grantee.name, std::move(*full_name)));
  json::object view;
  view["username"] = grantee.name;
  view["created"] = !grantee.hash.empty();
  view["roles"] = roles_of(by.node, grantee.name, roles_prefix(tenant));
  if (!grantee.generated_password.empty())
    view["password"] = grantee.generated_password;
  co_return view;
}

awaitable<result<bool>> remove_roles(const call& by, std::string tenant) {
  const auto prefix = roles_prefix(tenant);
  // This command also brings this node's accounts up to date.
  const auto had_admin = co_await propose(by, removal_of(prefix + "admin"));
  const auto table_snapshot = snapshot_for(by);
  MUSTER_CO_TRY(had_admin);
  MUSTER_CO_TRY(table_snapshot);
  const auto others = roles_below(**table_snapshot, prefix);
  for (const auto& role : others) {
    MUSTER_CO_TRY(co_await propose(by, removal_of(role)));
  }
  co_return *had_admin || !others.empty();
}

awaitable<result<api_response>> add_user(const call& by, json::object given) {
  const auto tenant =
      co_await authorize_tenant(by, act::admin, string_at(given, "tenant"));
  MUSTER_CO_TRY(tenant);
  if (given.contains("roles"))
    co_return fail(
        errc::invalid_argument,
        "`roles` is not supported for a new user; set a single `role`");
  auto role = given["role"].is_null() ? std::string("viewer")
                                      : string_at(given, "role");
  auto who = co_await validate_grantee(by, std::move(given));
  MUSTER_CO_TRY(who);
  const unsigned status = who->hash.empty() ? 200 : 201;
  auto view = co_await create_user_with_role(by, std::move(*who),
                                             tenant->name(), std::move(role));
  MUSTER_CO_TRY(view);
  co_return api_response{status, std::move(*view)};
}

awaitable<result<api_response>> list_users(const call& by, json::object given) {
  const auto tenant =
      co_await authorize_tenant(by, act::admin, string_at(given, "tenant"));
  const auto table_snapshot = snapshot_for(by);
  MUSTER_CO_TRY(tenant);
  MUSTER_CO_TRY(table_snapshot);
  const auto front = roles_prefix(tenant->name());
  json::array all;
  (*table_snapshot)
      ->roles_of_users()
      .visit({}, [&](const accounts::user_roles& one) {
        if (auto roles = names_below(one, front);
            !roles.empty() && one.name != role_holder)
          all.push_back(json::object{{"username", one.name},
                                     {"roles", std::move(roles)}});
        return true;
      });
  co_return one_list("users", std::move(all));
}

awaitable<result<api_response>> list_roles(const call& by, json::object given) {
  const auto tenant =
      co_await authorize_tenant(by, act::list, string_at(given, "tenant"));
  const auto table_snapshot = snapshot_for(by);
  MUSTER_CO_TRY(tenant);
  MUSTER_CO_TRY(table_snapshot);
  const auto front = roles_prefix(tenant->name());
  std::set<std::string_view> names(built_in_roles.begin(),
                                   built_in_roles.end());
  visit_roles(**table_snapshot, front, [&](const accounts::role& one) {
    names.insert(std::string_view(one.name).substr(front.size()));
  });
  co_return one_list("roles", json::array(names.begin(), names.end()));
}

awaitable<result<api_response>> user_roles(const call& by, json::object given) {
  const auto user = string_at(given, "user");
  const auto tenant = string_at(given, "tenant");
  MUSTER_CO_TRY(co_await may_ask_about(by, user, tenant));
  auto all = roles_of(by.node, user, roles_prefix(tenant));
  if (user == by.caller.who->name || may(by.caller, act::admin, {}))
    for (const auto& one : roles_of(by.node, user, roles_prefix({})))
      if (is_global_role(one.get_string()))
        all.push_back(one);
  co_return one_list("roles", std::move(all));
}

awaitable<result<api_response>> grant_user_role(const call& by,
                                                json::object given) {
  const auto tenant =
      co_await authorize_tenant(by, act::admin, string_at(given, "tenant"));
  MUSTER_CO_TRY(tenant);
  auto role = role_to_give(by, tenant->name(), string_at(given, "role"));
  MUSTER_CO_TRY(role);
  MUSTER_CO_TRY(check_assignments(by, tenant->name()));
  const auto is_new = co_await bind(by, tenant->name(),
                                    string_at(given, "user"), std::move(*role));
  MUSTER_CO_TRY(is_new);
  co_return verdict(*is_new, "the role was assigned",
                    "that assignment already exists");
}

awaitable<result<api_response>> revoke_user_role(const call& by,
                                                 json::object given) {
  const auto tenant =
      co_await authorize_tenant(by, act::admin, string_at(given, "tenant"));
  MUSTER_CO_TRY(tenant);
  const auto role = role_to_give(by, tenant->name(), string_at(given, "role"));
  MUSTER_CO_TRY(role);
  // A path segment is never empty, which would select all users.
  const auto user = string_at(given, "user");
  Command command;
  command.mutable_role_unbind()->set_role(*role);
  command.mutable_role_unbind()->set_user(user);
  auto detail = "take " + *role + " from " + user;
  const auto existed = co_await propose(by, std::move(command), tenant->name(),
                                        std::move(detail));
  MUSTER_CO_TRY(existed);
  co_return verdict(*existed, "the role was revoked",
                    "the user does not have that role");
}

awaitable<result<api_response>> list_permissions(const call& by,
                                                 json::object given) {
  const auto tenant =
      co_await authorize_tenant(by, act::admin, string_at(given, "tenant"));
  const auto table_snapshot = snapshot_for(by);
  MUSTER_CO_TRY(tenant);
  MUSTER_CO_TRY(table_snapshot);
  const auto name = role_name(tenant->name(), string_at(given, "role"));
  MUSTER_CO_TRY(name);
  json::array all;
  const auto role = (*table_snapshot)->roles().find(*name);
  if (role && name->starts_with(roles_prefix(tenant->name())))
    for (const auto& one : role->permissions)
      if (const auto line = line_of(one.resource)) {
        auto& view = all.emplace_back(json::object()).get_object();
        view["resource"] = line->resource;
        view["action"] = line->action;
      }
  co_return one_list("permissions", std::move(all));
}

awaitable<result<api_response>> add_permission(const call& by,
                                               json::object given) {
  const auto wanted = co_await grant_of(by, std::move(given));
  MUSTER_CO_TRY(wanted);
  MUSTER_CO_TRY(check_room(by, wanted->tenant));
  MUSTER_CO_TRY(co_await propose(by, hold(wanted->role)));
  Command command;
  wanted->write(*command.mutable_permission_put());
  const auto existed = co_await propose(by, std::move(command), wanted->tenant,
                                        wanted->told("permit"));
  MUSTER_CO_TRY(existed);
  co_return verdict(!*existed, "the permission was added",
                    "that permission already exists");
}

awaitable<result<api_response>> remove_permission(const call& by,
                                                  json::object given) {
  const auto wanted = co_await grant_of(by, std::move(given));
  MUSTER_CO_TRY(wanted);
  Command command;
  wanted->write(*command.mutable_permission_remove());
  const auto existed = co_await propose(by, std::move(command), wanted->tenant,
                                        wanted->told("revoke"));
  MUSTER_CO_TRY(existed);
  co_return verdict(*existed, "the permission was removed",
                    "the role does not have that permission");
}

awaitable<result<api_response>> check_permission(const call& by,
                                                 json::object given) {
  const auto user = string_at(given, "user_id");
  const auto tenant = tenant_named(given);
  if (user.empty() || tenant.empty())
    co_return fail(errc::invalid_argument,
                   "the body must contain the strings user_id and tenant");
  const auto authorized = co_await may_ask_about(by, user, tenant);
  const auto table_snapshot = snapshot_for(by);
  MUSTER_CO_TRY(authorized);
  MUSTER_CO_TRY(table_snapshot);
  access::caller asked;
  asked.who = (*table_snapshot)->directory()->find(user);
  const auto allowed = is_allowed(asked, tenant, given);
  MUSTER_CO_TRY(allowed);
  json::object body;
  body["allowed"] = *allowed;
  body["user_id"] = user;
  body["tenant"] = tenant;
  body["resource"] = given["resource"];
  body["action"] = given["action"];
  co_return api_response{200, std::move(body)};
}

awaitable<result<api_response>> reload_permissions(const call& by,
                                                   json::object /*given*/) {
  MUSTER_CO_TRY(admit(by, act::admin, {}, nullptr));
  const frontend::store client(by.node, by.meta, model::releases::home);
  MUSTER_CO_TRY(co_await client.barrier());
  co_return verdict(true,
                    "this node is up to date; all nodes apply permission "
                    "changes automatically",
                    {});
}

} // namespace muster::conflux
