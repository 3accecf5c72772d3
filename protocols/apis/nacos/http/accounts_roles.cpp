#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "protocols/apis/nacos/http/accounts.hpp"
#include "protocols/apis/nacos/http/handlers.hpp"

/// Roles, their users and their permissions, in v1 and v3.
namespace muster::nacos {

namespace {

/// Reads a permission from the request's parameters.
or_error<accounts::permission> read_permission(const context& c) {
  const auto resource = need_account(c, "resource");
  MUSTER_TRY(resource);
  const auto action = need_account(c, "action");
  MUSTER_TRY(action);
  return accounts::permission{std::string(*resource), std::string(*action)};
}

/// `fill` returns the command body that receives the role and the permission.
template <class Fill>
awaitable<response> change_permission(context& c, Fill fill,
                                      std::string_view done_text) {
  const auto role = need_account(c, "role");
  if (!role)
    co_return accounts_error(c, role.error());
  const auto what = read_permission(c);
  if (!what)
    co_return accounts_error(c, what.error());
  auto command = stamped(c);
  auto& body = fill(command);
  body.set_role(std::string(*role));
  body.set_resource(what->resource);
  body.set_action(what->action);
  co_return co_await change_and_reply(c, std::move(command), done_text);
}

} // namespace

awaitable<response> role_add(context& c) {
  const auto role = need_account(c, "role");
  if (!role)
    co_return accounts_error(c, role.error());
  const auto user = need_account(c, "username");
  if (!user)
    co_return accounts_error(c, user.error());
  auto command = stamped(c);
  command.mutable_role_bind()->set_role(std::string(*role));
  command.mutable_role_bind()->set_user(std::string(*user));
  co_return co_await change_and_reply(c, std::move(command), "add role ok!");
}

awaitable<response> role_remove(context& c) {
  const auto role = need_account(c, "role");
  if (!role)
    co_return accounts_error(c, role.error());
  const std::string user(c.request.params().get("username"));
  auto command = stamped(c);
  command.mutable_role_unbind()->set_role(std::string(*role));
  command.mutable_role_unbind()->set_user(user);
  const auto done_text = "delete role of user " + user + " ok!";
  co_return co_await change_and_reply(c, std::move(command), done_text);
}

awaitable<response> role_list(context& c) {
  auto page = page_writer::of(c);
  const auto table_snapshot = accounts_now(c);
  if (!page || !table_snapshot)
    co_return accounts_error(c, page ? table_snapshot.error() : page.error());
  const auto users = filter_of(c, "username");
  const auto roles = filter_of(c, "role");
  (*table_snapshot)
      ->roles_of_users()
      .visit({}, [&](const accounts::user_roles& one) {
        if (!users.matches(one.name))
          return true;
        for (const auto& role : one.roles)
          if (roles.matches(role) && page->takes())
            page->write(std::pair{"role", role},
                        std::pair{"username", one.name});
        return true;
      });
  co_return data_reply(c, page->json());
}

awaitable<response> role_search(context& c) {
  const auto part = need_account(c, "role");
  const auto table_snapshot = accounts_now(c);
  if (!part || !table_snapshot)
    co_return accounts_error(c, part ? table_snapshot.error() : part.error());
  std::set<std::string_view> found;
  (*table_snapshot)
      ->roles_of_users()
      .visit({}, [&](const accounts::user_roles& one) {
        for (const auto& role : one.roles)
          if (role.contains(*part))
            found.insert(role);
        return true;
      });
  std::string names;
  common::json_out(names).values(found);
  co_return data_reply(c, std::move(names));
}

awaitable<response> permission_add(context& c) {
  return change_permission(
      c, [](pb::Command& in) -> auto& { return *in.mutable_permission_put(); },
      "add permission ok!");
}

awaitable<response> permission_remove(context& c) {
  return change_permission(
      c,
      [](pb::Command& in) -> auto& { return *in.mutable_permission_remove(); },
      "delete permission ok!");
}

awaitable<response> permission_list(context& c) {
  auto page = page_writer::of(c);
  const auto table_snapshot = accounts_now(c);
  if (!page || !table_snapshot)
    co_return accounts_error(c, page ? table_snapshot.error() : page.error());
  const auto roles = filter_of(c, "role");
  (*table_snapshot)->roles().visit({}, [&](const accounts::role& one) {
    if (!roles.matches(one.name))
      return true;
    for (const auto& each : one.permissions)
      if (page->takes())
        page->write(std::pair{"role", one.name},
                    std::pair{"resource", each.resource},
                    std::pair{"action", each.action});
    return true;
  });
  co_return data_reply(c, page->json());
}

/// The response has an envelope in all versions.
awaitable<response> permission_exists(context& c) {
  const auto role = need_account(c, "role");
  const auto what = read_permission(c);
  const auto table_snapshot = accounts_now(c);
  if (!role || !what || !table_snapshot)
    co_return accounts_error(c, !role   ? role.error()
                                : !what ? what.error()
                                        : table_snapshot.error());
  const auto known = (*table_snapshot)->roles().find(*role);
  const bool is_there =
      known && std::ranges::binary_search(known->permissions, *what);
  co_return envelope(is_there ? "true" : "false");
}

/// v1 uses one path for listing permissions and for checking one.
awaitable<response> permission_get_v1(context& c) {
  const auto& params = c.request.params();
  return params.find("resource") && params.find("action") ? permission_exists(c)
                                                          : permission_list(c);
}

} // namespace muster::nacos
