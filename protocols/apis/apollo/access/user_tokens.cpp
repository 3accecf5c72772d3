#include <algorithm>
#include <array>
#include <limits>
#include <utility>

#include "actors/core/base/utc_text.hpp"
#include "actors/support/accounts/random.hpp"
#include "actors/support/accounts/sha256.hpp"
#include "protocols/apis/apollo/access/actions.hpp"
#include "protocols/apis/apollo/access/routes.hpp"
#include "protocols/apis/apollo/access/secrets.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::apollo {

namespace {
namespace user_token_api {

using changed = access_domain::changed;
using found = access_domain::found;

// -- views --------------------------------------------------------------------

const char* status_of(const acc::UserToken& one, std::uint64_t now_ms) {
  if (one.revoked_ms() != 0)
    return "revoked";
  return is_active(one, now_ms) ? "active" : "expired";
}

template <class Texts>
json::array list_of(const Texts& all) {
  return json::array(all.begin(), all.end());
}

/// Returns the fields that both views of a token share.
json::object scope_view_of(const acc::UserToken& one) {
  const auto or_all = [](const std::string& part) {
    return part.empty() ? "*" : part;
  };
  json::array namespaces;
  for (const auto& each : one.scope().namespaces())
    namespaces.push_back(json::object{{"appId", or_all(each.app())},
                                      {"env", or_all(each.env())},
                                      {"clusterName", or_all(each.cluster())},
                                      {"namespaceName", or_all(each.name())}});
  return {{"userId",
           one.user().empty() ? model::apollo::built_in_user : one.user()},
          {"tokenPrefix", one.prefix()},
          {"operations", list_of(one.scope().operations())},
          {"appIds", list_of(one.scope().apps())},
          {"envs", list_of(one.scope().envs())},
          {"namespaces", std::move(namespaces)},
          {"rateLimit", one.rate_limit()},
          {"expires", rfc3339_millis(one.expires_ms())},
          {"dataChangeCreatedTime", rfc3339_millis(one.stamps().created_ms())}};
}

json::object summary_of(const acc::UserToken& one, std::uint64_t now_ms) {
  auto out = scope_view_of(one);
  out["id"] = one.id();
  out["name"] = one.name();
  out["status"] = status_of(one, now_ms);
  if (one.revoked_ms() != 0)
    out["revokedAt"] = rfc3339_millis(one.revoked_ms());
  if (!one.revoked_by().empty())
    out["revokedBy"] = one.revoked_by();
  return out;
}

json::array actions_of(const acc::Scope& scope) {
  const auto& own = scope.operations();
  json::array out;
  for (const auto& one : actions::all) {
    json::array required;
    json::array granted;
    for (const auto& [name, gives] : token_operations) {
      if ((one.needs & actions::bit_of(gives)) == 0)
        continue;
      required.emplace_back(name);
      if (own.empty() || std::ranges::find(own, name) != own.end())
        granted.emplace_back(name);
    }
    if (required.empty() || !granted.empty())
      out.push_back(
          json::object{{"id", one.id},
                       {"method", one.method},
                       {"path", one.path},
                       {"operationMatch", required.empty() ? "NONE" : "ANY"},
                       {"requiredOperations", required},
                       {"grantedOperations", granted}});
  }
  return out;
}

// -- request parsing ---------------------------------------------------------

/// A token that could create or rotate tokens could escape its scope.
void need_user(call& in) {
  if (in.who.is != api_caller::kind::user)
    in.refuse({errc::permission_denied, "Portal user session is required"});
}

void need_admin_user(call& in) {
  need_user(in);
  in.need(right::super_admin);
}

void need_user_token(call& in) {
  if (in.who.is != api_caller::kind::user_token)
    in.refuse({errc::permission_denied, "User token is required"});
}

/// Returns an empty name for the built-in user.
const std::string& owner_of(const call& in) {
  return in.who.more->standing.user().name();
}

bool is_available(const call& in, right one) {
  return !is_system_permission(one) || in.who.may(one, {});
}

std::string name_in(call& in, std::string_view written) {
  return valid_name(in, std::string(common::trim(written)));
}

ap::Place namespace_scope_in(call& in, const json_value& one) {
  in.require(one.is(common::json_kind::object),
             "Token namespace scope can not be null");
  const auto part = [&](std::string_view member) {
    const auto text = in.text(one, member);
    return common::blank(text) || text == "*" ? std::string()
                                              : name_in(in, text);
  };
  const auto env = part("env");
  return model::apollo::place_of(env.empty() ? env : in.env(env), part("appId"),
                                 part("clusterName"), part("namespaceName"));
}

acc::Scope scope_in(call& in) {
  const auto& body = in.body();
  acc::Scope out;
  for (const auto& name : in.texts(body, "operations")) {
    const auto* known =
        std::ranges::find(token_operations, name, &token_operation::name);
    in.require(known != token_operations.end(),
               "Invalid user token operation:" + name);
    if (in.fault())
      return out;
    in.require(is_available(in, known->gives),
               "User token operation is not allowed:" + name);
    if (std::ranges::find(out.operations(), name) == out.operations().end())
      out.add_operations(name);
  }
  for (const auto& app : in.texts(body, "appIds"))
    out.add_apps(name_in(in, app));
  for (const auto& env : in.texts(body, "envs"))
    out.add_envs(in.env(env));
  if (const auto* all = body.find("namespaces")) {
    in.require(all->is(common::json_kind::array)
                   || all->is(common::json_kind::null),
               "namespaces must be a list");
    for (const auto& one : all->items())
      *out.add_namespaces() = namespace_scope_in(in, one);
  }
  return out;
}

std::uint64_t end_in(call& in) {
  const auto now = now_of(in);
  const auto after = [&](std::int64_t days) {
    constexpr std::uint64_t day_ms = 86'400'000;
    return now
           + static_cast<std::uint64_t>(
                 std::clamp<std::int64_t>(days, 1, 36'500))
                 * day_ms;
  };
  const auto& standing = in.who.more->standing;
  const auto latest = after(standing.token_days_max());
  const auto end =
      parse_timestamp_param(in, "expires", in.text(in.body(), "expires"))
          .value_or(std::min(after(standing.token_days_usual()), latest));
  in.require(end > now, "Token expires must be in the future");
  in.require(end <= latest, "Token expires exceeds max allowed days:"
                                + std::to_string(standing.token_days_max()));
  return end;
}

// -- operations ---------------------------------------------------------------

/// Generates the secret of `token`, which is part of `what`. Only the response
/// contains the secret.
step propose_with_secret(access_domain::change& what, acc::UserToken& token) {
  constexpr std::string_view letters =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
  token.set_prefix(accounts::random_letters(letters, 8));
  const auto value = std::string(model::apollo::user_token_prefix)
                     + token.prefix() + "_"
                     + accounts::random_letters(letters, 43);
  token.set_hash(accounts::sha256(value));
  return propose<access_domain>(what, [value](call& in, const changed& done) {
    in.who.more->subject = "tokenPrefix=" + done.token().prefix();
    auto out = summary_of(done.token(), now_of(in));
    out["tokenValue"] = value;
    return ok(out);
  });
}

step create_token(call& in) {
  access_domain::change what;
  *what.mutable_by() = in.author();
  auto& one = *what.mutable_make_token();
  one.set_user(owner_of(in));
  one.set_credentials(in.who.more->standing.credentials());
  one.set_name(in.trimmed(in.body(), "name"));
  in.require(!one.name().empty(), "Token name can not be blank");
  const auto limit = in.number(in.body(), "rateLimit");
  in.require(limit >= 0 && limit <= std::numeric_limits<std::int32_t>::max(),
             "rate limit must be greater than 1");
  one.set_rate_limit(static_cast<std::uint32_t>(limit));
  one.set_expires_ms(end_in(in));
  *one.mutable_scope() = scope_in(in);
  return propose_with_secret(what, one);
}

enum class whose : std::uint8_t { own, anybodys };

access_domain::change ending(call& in, whose token) {
  access_domain::change what;
  auto& end = *what.mutable_end_token();
  if (token == whose::own)
    end.set_owner(owner_of(in));
  *what.mutable_by() = in.author();
  end.set_id(in.id("id"));
  end.set_erases(in.request.verb == http::method::del);
  return what;
}

template <whose Token>
step end_token(call& in) {
  return propose<access_domain>(ending(in, Token));
}

step rotate_token(call& in) {
  auto what = ending(in, whose::own);
  return propose_with_secret(what,
                             *what.mutable_end_token()->mutable_successor());
}

step list_tokens(const access_domain::read& what, const std::string& status) {
  return ask<access_domain>(what, [status](call& in, const found& answer) {
    in.require(!answer.has_more(), "too many tokens to list; filter by userId");
    std::vector<const acc::UserToken*> all;
    const auto now = now_of(in);
    for (const auto& one : answer.tokens())
      if (status == "all" || status == status_of(one, now))
        all.push_back(&one);
    std::ranges::sort(all, std::greater{}, &acc::UserToken::id);
    json::array out;
    for (const auto* one : all)
      out.push_back(summary_of(*one, now));
    return ok(out);
  });
}

step list_own_tokens(call& in) {
  access_domain::read what;
  what.mutable_tokens()->set_owner(owner_of(in));
  return list_tokens(what, "all");
}

step list_all_tokens(call& in) {
  auto status = model::apollo::lower(common::trim(in.query("status")));
  if (status.empty())
    status = "all";
  in.require(status == "all" || status == "active" || status == "expired"
                 || status == "revoked",
             "Invalid user token status:" + status);
  access_domain::read what;
  what.mutable_tokens()->set_keyword(
      std::string(common::trim(in.query("userId"))));
  return list_tokens(what, status);
}

step capabilities(call& in) {
  json::array operations;
  for (const auto& [name, gives] : token_operations)
    if (is_available(in, gives))
      operations.emplace_back(name);
  const auto& standing = in.who.more->standing;
  return ok(json::object{{"operations", std::move(operations)},
                         {"defaultExpireDays", standing.token_days_usual()},
                         {"maxExpireDays", standing.token_days_max()}});
}

step current_token(call& in) {
  const auto& one = in.who.more->standing.token();
  auto out = scope_view_of(one);
  out["authType"] = "USER_TOKEN";
  out["tokenId"] = one.id();
  out["tokenName"] = one.name();
  out["denyAll"] = false;
  out["allOperations"] = one.scope().operations().empty();
  out["allApps"] = one.scope().apps().empty();
  out["allEnvs"] = one.scope().envs().empty();
  out["allNamespaces"] = one.scope().namespaces().empty();
  out["actions"] = actions_of(one.scope());
  return ok(out);
}

#define TOKENS APOLLO_V1 "/user-tokens"

using enum audience;
using enum http::method;

constexpr std::array rows{
    row<list_own_tokens, need_user, people>(get, TOKENS),
    row<create_token, need_user, people>(post, TOKENS),
    row<capabilities, need_user, people>(get, TOKENS "/capabilities"),
    row<current_token, need_user_token>(get, TOKENS "/current"),
    row<current_token, need_user_token>(get, TOKENS "/current/capabilities"),
    row<current_token, need_user_token>(get, TOKENS "/whoami"),
    row<list_all_tokens, need_admin_user, people>(get, TOKENS "/admin"),
    row<end_token<whose::anybodys>, need_admin_user, people>(
        post, TOKENS "/admin/{id}/revoke"),
    row<end_token<whose::anybodys>, need_admin_user, people>(del, TOKENS
                                                             "/admin/{id}"),
    row<end_token<whose::own>, need_user, people>(post, TOKENS "/{id}/revoke"),
    row<end_token<whose::own>, need_user, people>(del, TOKENS "/{id}"),
    row<rotate_token, need_user, people>(post, TOKENS "/{id}/rotate"),
};

} // namespace user_token_api
} // namespace

std::span<const common::route> user_token_routes() {
  static constexpr auto all = on_accounts(user_token_api::rows);
  return all;
}

} // namespace muster::apollo
