#include <string>
#include <utility>

#include "protocols/apis/nacos/http/accounts.hpp"
#include "protocols/apis/nacos/http/handlers.hpp"

/// The user APIs of v1 and v3.
namespace muster::nacos {

namespace {

/// Users can change their own password.
bool may_change(const access::caller& who, std::string_view user) noexcept {
  return access::may_everything(who) || (who.who && who.who->name == user);
}

/// Creates a user or changes a user's password.
awaitable<response> put_user(context& c, std::string_view password_param,
                             pb::UserPut::Mode mode,
                             std::string_view done_text) {
  const auto name = need_account(c, "username");
  if (!name)
    co_return accounts_error(c, name.error());
  const auto password = need_account(c, password_param);
  if (!password)
    co_return accounts_error(c, password.error());
  if (mode == pb::UserPut::UPDATE && !may_change(c.request.caller, *name))
    co_return spring_error(c.request, 403, "authorization failed!");
  const auto hash = co_await hash_password(c, *password);
  if (!hash)
    co_return accounts_error(c, hash.error());
  auto command = stamped(c);
  auto& put = *command.mutable_user_put();
  put.set_name(std::string(*name));
  put.set_mode(mode);
  put.set_password_hash(*hash);
  co_return co_await change_and_reply(c, std::move(command), done_text);
}

} // namespace

awaitable<response> user_create(context& c) {
  return put_user(c, "password", pb::UserPut::CREATE, "create user ok!");
}

awaitable<response> user_update(context& c) {
  return put_user(c, "newPassword", pb::UserPut::UPDATE, "update user ok!");
}

awaitable<response> user_remove(context& c) {
  const auto name = need_account(c, "username");
  if (!name)
    co_return accounts_error(c, name.error());
  auto command = stamped(c);
  command.mutable_user_remove()->set_name(std::string(*name));
  co_return co_await change_and_reply(c, std::move(command), "delete user ok!");
}

awaitable<response> user_list(context& c) {
  auto page = page_writer::of(c);
  const auto table_snapshot = accounts_now(c);
  if (!page || !table_snapshot)
    co_return accounts_error(c, page ? table_snapshot.error() : page.error());
  const auto wanted = filter_of(c, "username");
  (*table_snapshot)->users().visit({}, [&](const accounts::user& one) {
    // Nacos returns the hash here; Muster does not.
    if (wanted.matches(one.name) && page->takes())
      page->write(std::pair{"username", one.name}, std::pair{"password", ""});
    return true;
  });
  co_return data_reply(c, page->json());
}

awaitable<response> user_search(context& c) {
  const auto part = need_account(c, "username");
  const auto table_snapshot = accounts_now(c);
  if (!part || !table_snapshot)
    co_return accounts_error(c, part ? table_snapshot.error() : part.error());
  std::string names;
  common::json_out out(names);
  out.array();
  (*table_snapshot)->users().visit({}, [&](const accounts::user& one) {
    if (one.name.contains(*part))
      out.value(one.name);
    return true;
  });
  out.end();
  co_return data_reply(c, std::move(names));
}

} // namespace muster::nacos
