#include <chrono>
#include <string>
#include <utility>

#include "actors/api/node.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/http/accounts.hpp"
#include "protocols/apis/nacos/http/credentials.hpp"
#include "protocols/apis/nacos/http/handlers.hpp"
#include "protocols/apis/nacos/http/read.hpp"
#include "protocols/apis/nacos/http/respond.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/auth/authenticator.hpp"

/// Login, and the creation of the first administrator.
namespace muster::nacos {

namespace {

using common::identity;
using std::chrono::seconds;

struct logged_in {
  std::string token;
  seconds ttl{18'000};
  bool is_admin = true;
  std::string user;
};

/// The response is the same in all versions and has no envelope.
response login_reply(const logged_in& who) {
  std::string body;
  common::json_out(body)
      .object()
      .member("accessToken", who.token)
      .member("tokenTtl", who.ttl.count())
      .member("globalAdmin", who.is_admin)
      .member("username", who.user)
      .end();
  auto answer = json_reply(std::move(body));
  answer.headers.emplace_back("Authorization", "Bearer " + who.token);
  return answer;
}

response node_is_closed(const context& c) {
  return accounts_error(
      c, to_api_error({errc::unavailable,
                       "this node is not serving requests; log in at another "
                       "node, or try again later"}));
}

/// Consoles display this text verbatim.
response login_refused(const context& c, const error& why) {
  if (why.code != errc::unauthenticated)
    return accounts_error(c, to_api_error(why));
  // Such a node may not have all accounts yet.
  return api::is_closed(c.node) ? node_is_closed(c)
                                : text_reply(403, why.message);
}

/// Fails if the `username` or `password` parameter is missing.
or_error<void> need_both(const context& c) {
  for (const auto* name : {"username", "password"})
    MUSTER_TRY(need(c.request.params(), name, &missing_servlet, blanks::count));
  return {};
}

awaitable<response> log_in_by_password(context& c,
                                       common::authenticator& authn) {
  const auto& params = c.request.params();
  std::string user(params.get("username"));
  std::string password(params.get("password"));
  std::string from(c.request.peer_ip);
  const auto known = co_await authn.log_in(std::move(user), std::move(password),
                                           std::move(from));
  if (!known)
    co_return login_refused(c, known.error());
  const auto token = co_await authn.make_token(*known);
  if (!token)
    co_return login_refused(c, token.error());
  c.request.caller.who = known->who; // for the audit log
  co_return login_reply(
      {*token, authn.token_ttl(), known->who->unbounded, known->who->name});
}

/// Returns the same token, so that logging in with it cannot extend its life.
response log_in_by_token(context& c, common::authenticator& authn,
                         std::string_view token) {
  const auto known = authn.recognise({.token = token});
  if (!*known)
    return login_refused(c, known->error());
  const identity& who = **known;
  c.request.caller.who = who.who;
  const auto left =
      std::chrono::floor<seconds>(*who.until - c.node.time().wall());
  return login_reply(
      {std::string(token), left, who.who->unbounded, who.who->name});
}

/// SDKs keep a token for hours and use it at every member. A user who exists
/// gets a real one, which stays valid when authentication is enabled.
awaitable<response> log_in_without_auth(context& c) {
  if (api::is_closed(c.node) && !c.node.facts().standalone)
    co_return node_is_closed(c);
  std::string user(c.request.params().get("username"));
  const auto accounts = c.node.account_snapshot();
  if (const auto authn = parts_of(c).authn;
      authn && accounts && accounts->users().find(user)) {
    auto reply = co_await log_in_by_password(c, *authn);
    if (reply.status == 200)
      co_return reply;
  }
  const logged_in anybody{.token = "AUTH_DISABLED", .user = std::move(user)};
  co_return login_reply(anybody);
}

/// Nacos' own pages report a failure unless the response has the password.
response first_admin_reply(const context& c, std::string_view password) {
  std::string data;
  common::json_out(data)
      .object()
      .member("username", first_admin_name)
      .member("password", password)
      .end();
  return data_reply(c, std::move(data));
}

/// The status is 200, because scripts call this route in a loop.
response admin_is_there(const context& c) {
  constexpr std::string_view text = "have admin user cannot use it";
  constexpr int code = 409;
  if (is_of_v1(c))
    return rest_result(code, text, "null");
  return json_reply(envelope_body(static_cast<wire_code>(code),
                                  std::string(text) + '.', "null"));
}

} // namespace

awaitable<response> login(context& c) {
  const auto& parts = parts_of(c);
  const auto both = need_both(c);
  if (parts.authn && parts.asks_who) {
    if (both)
      co_return co_await log_in_by_password(c, *parts.authn);
    if (const auto shown = read_credentials(c.request); !shown.token.empty())
      co_return log_in_by_token(c, *parts.authn, shown.token);
  }
  if (!both)
    co_return error_reply(family::console_v1, c.request, both.error());
  // Clients that are configured with a user log in before they do anything
  // else.
  co_return co_await log_in_without_auth(c);
}

awaitable<response> first_admin(context& c) {
  const auto table_snapshot = accounts_now(c);
  if (!table_snapshot)
    co_return accounts_error(c, table_snapshot.error());
  // Check first, so that anonymous callers cannot cause needless hashing.
  if (nacos::has_admin(**table_snapshot))
    co_return admin_is_there(c);
  const auto given = c.request.params().get("password");
  const auto password = blank(given)
                            ? common::authenticator::generate_password()
                            : std::string(given);
  const auto hash = co_await hash_password(c, password);
  if (!hash)
    co_return accounts_error(c, hash.error());
  auto command = stamped(c);
  auto& put = *command.mutable_user_put();
  put.set_name(std::string(first_admin_name));
  put.set_mode(pb::UserPut::FIRST_ADMIN);
  put.set_password_hash(*hash);
  const auto done = co_await change_accounts(c, std::move(command));
  if (done)
    co_return first_admin_reply(c, password);
  // A concurrent request may have created the administrator first.
  const auto now = accounts_now(c);
  co_return now&& nacos::has_admin(**now) ? admin_is_there(c)
                                          : accounts_error(c, done.error());
}

} // namespace muster::nacos
