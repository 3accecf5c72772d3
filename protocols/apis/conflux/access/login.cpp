#include <chrono>
#include <utility>

#include "actors/core/audit/text.hpp"
#include "actors/core/base/base64.hpp"
#include "actors/core/base/utc_text.hpp"
#include "actors/core/permissions/conflux.hpp"
#include "protocols/apis/conflux/access/administration.hpp"
#include "protocols/apis/conflux/http/responses.hpp"
#include "protocols/apis/conflux/operations/views.hpp"

/// Login and token refresh, using the tokens that all APIs accept.
namespace muster::conflux {

namespace {

using common::identity;

/// Measured from the login; refreshing does not extend it.
constexpr std::chrono::hours refresh_ttl{7 * 24};

/// Refresh tokens have their own keys, so neither kind passes for the other.
awaitable<result<accounts::tokens>> refresh_tokens(const api_context& shared) {
  std::string purpose = "refresh tokens of Conflux";
  const auto keys = co_await shared.authn->derive_keys(std::move(purpose));
  MUSTER_CO_TRY(keys);
  const auto now =
      accounts::signing_key::read({}, encode(base64::plain, keys->front()));
  const auto before =
      accounts::signing_key::read({}, encode(base64::plain, keys->back()));
  if (!now || !before)
    co_return fail(errc::internal,
                   "the signing key for refresh tokens is not available");
  co_return accounts::tokens(*now, *before, refresh_ttl);
}

/// Credentials are never read from the query, which ends up in logs.
result<json::object> body_of(const http::request& request) {
  if (request.body.empty())
    return json::object{};
  auto body = read_json(request.body);
  MUSTER_TRY(body);
  if (!body->is_object())
    return fail(errc::invalid_argument, "the body must be a JSON object");
  return std::move(body->get_object());
}

http::response token_answer(const common::context& c, std::string_view token,
                            std::string_view refresh_token,
                            std::string_view user) {
  const auto& shared = api_context_of(c);
  const auto ttl =
      shared.authn ? shared.authn->token_ttl() : std::chrono::hours{5};
  json::object body{
      {"token", token},
      {"token_type", "Bearer"},
      {"refresh_token", nullptr},
      {"expires_in", ttl.count()},
      {"expires_at", rfc3339_millis(to_unix_ms(c.node.time().wall() + ttl))},
      {"username", user},
      {"roles", roles_of(c.node, user, roles_prefix({}))}};
  if (!refresh_token.empty())
    body["refresh_token"] = refresh_token;
  auto out = respond(200, body);
  out.headers.emplace_back("Cache-Control", "no-store");
  return out;
}

bool asks_who(const api_context& shared) {
  return shared.authn && shared.auth.any();
}

/// Clients that are configured with a user log in first, even without auth.
http::response nobody_is_asked(const common::context& c,
                               std::string_view user) {
  return token_answer(c, "AUTH_DISABLED", "AUTH_DISABLED", user);
}

/// Returns a principal without permissions, for the audit log.
access::principal_ptr claimed(std::string_view user) {
  auto out = std::make_shared<access::principal>();
  out->name = audit::clip(user);
  return out;
}

/// A directory user must be verified with the directory again.
bool is_local(const api::node& node, const identity& who) {
  const auto table_snapshot = node.account_snapshot();
  const auto user =
      table_snapshot ? table_snapshot->users().find(who.who->name) : nullptr;
  return user && user->source.empty();
}

result<identity> owner_of(const common::context& c,
                          const accounts::tokens& with,
                          std::string_view token) {
  const auto said = with.read(token, c.node.time().wall());
  MUSTER_TRY(said);
  const auto known = c.node.accounts();
  const identity who{.who = known ? known->find((*said)->user) : nullptr,
                     .by = access::credential::token,
                     .credentials = (*said)->credentials.value_or(log_index{}),
                     .until = (*said)->end};
  if (!api_context_of(c).authn->still_counts(who))
    return fail(errc::unauthenticated, {});
  return who;
}

} // namespace

http::response login_error(const error& why) {
  return why.code == errc::unauthenticated
             ? respond(error{why.code, "Authentication failed: invalid "
                                       "username, password or refresh token"})
             : respond(why);
}

awaitable<result<http::response>> log_in(common::context& request) {
  const auto& shared = api_context_of(request);
  const auto given = body_of(request.request);
  MUSTER_CO_TRY(given);
  auto user = string_at(*given, "username");
  auto password = string_at(*given, "password");
  if (user.empty() || password.empty())
    co_return fail(errc::invalid_argument,
                   "the body must contain the strings username and password");
  if (!asks_who(shared))
    co_return nobody_is_asked(request, user);
  request.request.caller.who = claimed(user);
  std::string from(request.request.peer_ip);
  const auto known = co_await shared.authn->log_in(
      std::move(user), std::move(password), std::move(from));
  MUSTER_CO_TRY(known);
  request.request.caller.who = known->who;
  const auto token = co_await shared.authn->make_token(*known);
  MUSTER_CO_TRY(token);
  const auto with = co_await refresh_tokens(shared);
  MUSTER_CO_TRY(with);
  const auto& name = known->who->name;
  const auto lasting =
      is_local(request.node, *known)
          ? with->make(name, known->credentials, request.node.time().wall())
          : std::string();
  co_return token_answer(request, *token, lasting, name);
}

awaitable<result<http::response>> refresh(common::context& request) {
  const auto& shared = api_context_of(request);
  const auto given = body_of(request.request);
  MUSTER_CO_TRY(given);
  auto shown = string_at(*given, "refresh_token");
  if (shown.empty())
    shown = common::read_bearer(request.request).token;
  if (shown.empty())
    co_return fail(errc::invalid_argument,
                   "the body must contain the string refresh_token");
  if (!asks_who(shared))
    co_return nobody_is_asked(request, {});
  const auto with = co_await refresh_tokens(shared);
  MUSTER_CO_TRY(with);
  const auto known = owner_of(request, *with, shown);
  MUSTER_CO_TRY(known);
  request.request.caller.who = known->who;
  const auto token = co_await shared.authn->make_token(*known);
  MUSTER_CO_TRY(token);
  co_return token_answer(request, *token, shown, known->who->name);
}

} // namespace muster::conflux
