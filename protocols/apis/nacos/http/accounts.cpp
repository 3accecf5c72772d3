#include "protocols/apis/nacos/http/accounts.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/accounts/adoption.hpp"
#include "actors/core/model/accounts/tables.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/http/paged.hpp"
#include "protocols/apis/nacos/http/read.hpp"
#include "protocols/apis/nacos/http/respond.hpp"
#include "protocols/frontend/auth/authenticator.hpp"

namespace muster::nacos {

namespace {

/// These rejections by the accounts are all client errors.
api_error refusal_of(const error& why) {
  switch (why.code) {
  case errc::invalid_argument:
  case errc::already_exists:
  case errc::not_found:
  case errc::failed_precondition:
    return invalid(why.message);
  default:
    return to_api_error(why);
  }
}

} // namespace

bool has_admin(const accounts::table_snapshot& in) {
  // The administrator is nearly always this user, so avoid scanning all users.
  const auto usual = in.roles_of_users().find(first_admin_name);
  return (usual
          && std::ranges::find(usual->roles, model::admin_role)
                 != usual->roles.end())
         || accounts::has_admin(in);
}

awaitable<or_error<void>> change_accounts(context& c, pb::Command command) {
  api::change_accounts message{c.request.meta, share(std::move(command))};
  const auto done =
      co_await common::ask(c.node.account_cache(), std::move(message));
  if (!done)
    co_return refuse(refusal_of(done.error()));
  if (done->code != errc::ok)
    co_return refuse(refusal_of(done->to_error()));
  co_return or_error<void>{};
}

or_error<api::account_snapshot_ptr> accounts_now(const context& c) {
  if (auto table_snapshot = c.node.account_snapshot())
    return table_snapshot;
  return fail(errc::unavailable, "the accounts are still loading; try again");
}

awaitable<or_error<std::string>> hash_password(context& c,
                                               std::string_view password) {
  const auto authn = parts_of(c).authn;
  if (!authn)
    co_return fail(errc::unavailable, "this server has no accounts");
  auto hash = co_await authn->hash(std::string(password));
  if (!hash)
    co_return refuse(refusal_of(hash.error()));
  co_return std::move(*hash);
}

or_error<std::string_view> need_account(const context& c,
                                        std::string_view name) {
  return need(c.request.params(), name, &missing_servlet);
}

awaitable<http::response> change_and_reply(context& c, pb::Command command,
                                           std::string_view text) {
  const auto done = co_await change_accounts(c, std::move(command));
  if (!done)
    co_return accounts_error(c, done.error());
  std::string data;
  common::append_json_string(data, text);
  co_return is_of_v1(c) ? rest_result(200, {}, data) : envelope(data);
}

http::response data_reply(const context& c, std::string data) {
  return is_of_v1(c) ? json_reply(std::move(data)) : envelope(data);
}

http::response accounts_error(const context& c, const api_error& why) {
  // The `caused: …;` format is sent as plain text, so it is not HTML-escaped.
  return error_reply(is_of_v1(c) ? family::config_v1 : family::envelope,
                     c.request, why);
}

access::pattern filter_of(const context& c, std::string_view name) {
  const auto& params = c.request.params();
  const auto text = params.get(name);
  if (text.empty())
    return access::pattern::below({});
  if (params.get("search") != "blur")
    return access::pattern::exactly(text);
  return access::pattern::glob(
      text.contains('*') ? std::string(text) : '*' + std::string(text) + '*');
}

or_error<page_writer> page_writer::of(const context& c) {
  common::page wanted;
  for (const auto& [name, into] :
       {std::pair{"pageNo", &wanted.number}, {"pageSize", &wanted.size}}) {
    const auto text = need_account(c, name);
    MUSTER_TRY(text);
    const auto value = parse_number<std::int64_t>(trim(*text));
    if (!value)
      return refuse(not_a_number(*text));
    *into = static_cast<std::size_t>(std::max<std::int64_t>(*value, 1));
  }
  return page_writer(wanted);
}

std::string page_writer::json() const {
  return page_json(page_, total_, '[' + rows_ + ']');
}

} // namespace muster::nacos
