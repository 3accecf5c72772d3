#include "protocols/apis/apollo/access/authorization.hpp"

#include <optional>
#include <utility>

#include "actors/core/audit/text.hpp"
#include "actors/core/base/base64.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/apollo/access.hpp"
#include "actors/core/model/apollo/structure.hpp"
#include "actors/core/permissions/apollo.hpp"
#include "actors/support/accounts/own_token.hpp"
#include "actors/support/accounts/sha256.hpp"
#include "protocols/apis/apollo/access/secrets.hpp"
#include "protocols/apis/apollo/responses.hpp"
#include "protocols/base/http/origin.hpp"
#include "protocols/base/limits/rate_limiter.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/frontend/auth/audit_record.hpp"

namespace muster::apollo {

namespace {

using standing_domain = model::apollo_access_domain;
using model::apollo::built_in_user;
using model::apollo::user_token_prefix;
using who_asks = acc::Read::Who;

std::unexpected<error> unknown() {
  return fail(errc::unauthenticated, "Unauthorized");
}

/// With accounts disabled, anyone can create users and grant them roles through
/// other APIs, so no user is trusted here.
bool has_accounts(const api_context& shared) {
  return shared.auth.any() && shared.authn;
}

bool is_open(const api_context& shared) {
  return !shared.auth.any() && shared.admin_token.empty();
}

who_asks user_named(std::string name) {
  who_asks out;
  out.set_user(std::move(name));
  return out;
}

/// Authenticates a Muster user by a token or by Basic credentials (RFC 7617).
awaitable<result<who_asks>> log_in(const common::context& request,
                                   std::string_view field) {
  const auto& shared = api_context_of(request);
  if (!has_accounts(shared))
    co_return unknown();
  common::shown_credentials shown{.token = common::bearer_token(field)};
  std::string both;
  if (shown.token.empty()) {
    const auto letters = common::trim(field.substr(field.find(' ')));
    both = decode(base64::plain, letters.substr(0, letters.find('=')))
               .value_or(std::string{});
    const auto colon = both.find(':');
    if (colon == std::string::npos || !is_utf8(both))
      co_return unknown();
    shown.user = std::string_view(both).substr(0, colon);
    shown.password = std::string_view(both).substr(colon + 1);
  }
  auto known = shared.authn->recognise(shown, request.request.peer_ip);
  if (!known)
    known = co_await shared.authn->log_in(std::string(shown.user),
                                          std::string(shown.password),
                                          std::string(request.request.peer_ip));
  if (!*known)
    co_return std::unexpected(known->error());
  if (!(*known)->who || (*known)->who->name.empty())
    co_return unknown();
  co_return user_named((*known)->who->name);
}

/// Returns nothing if `log_in` is needed.
std::optional<result<who_asks>> shown_by(const common::context& request,
                                         std::string_view field,
                                         audience wanted) {
  const auto& shared = api_context_of(request);
  const auto& asked = request.request;
  if (shared.is_console_context && asked.caller.who
      && !asked.caller.who->name.empty())
    return user_named(asked.caller.who->name);
  if (field.empty() || shared.is_console_context) {
    const bool is_welcome = shared.is_console_context
                                ? !shared.auth.any()
                                : is_open(shared) && wanted == audience::people;
    if (!is_welcome || common::is_from_other_site(asked))
      return unknown();
    return user_named({});
  }
  const auto bearer = common::bearer_token(field);
  const auto token = bearer.empty() ? field : bearer;
  if (accounts::is_own_token(token)
      || (!shared.admin_token.empty()
          && is_same_secret(token, shared.admin_token)))
    return user_named({});
  who_asks out;
  if (token.starts_with(user_token_prefix))
    out.set_token_hash(accounts::sha256(token));
  else if (!bearer.empty()
           || common::same_letters(field.substr(0, 6), "Basic "))
    return std::nullopt;
  else
    out.set_consumer_token(std::string(token));
  return out;
}

ap::Place place_in(const http::request& asked) {
  const auto part = [&](std::string_view name) {
    return to_utf8(asked.path_value(name));
  };
  return model::apollo::place_of(model::apollo::env_named(part("env")),
                                 part("appId"), part("clusterName"),
                                 part("namespaceName"));
}

bool counts(const common::context& request, const acc::Standing& who) {
  const auto& shared = api_context_of(request);
  const auto now =
      static_cast<std::uint64_t>(to_unix_ms(request.node.time().wall()));
  if (who.has_consumer())
    return who.consumer().expires_ms() > now;
  if (who.user().profile().is_disabled())
    return false;
  if (!who.has_token())
    return true;
  // A token is valid only as long as its owner is.
  return is_active(who.token(), now)
         && (who.has_user()
                 ? has_accounts(shared)
                 : !shared.auth.any() || !shared.admin_token.empty());
}

awaitable<result<acc::Standing>> load_standing(const common::context& request,
                                               who_asks who) {
  standing_domain::read what;
  *what.mutable_who() = std::move(who);
  *what.mutable_who()->mutable_about() = place_in(request.request);
  auto found = co_await read<standing_domain>(
      request.node, request.request.meta, what, consistency::linearizable);
  MUSTER_CO_TRY(found);
  if (!found->has_standing() || !counts(request, found->standing()))
    co_return unknown();
  co_return std::move(*found->mutable_standing());
}

/// Whether the route can show namespaces of applications that its path does not
/// name: releases by id, instances, comparisons and the search.
bool reads_other_apps(const common::context& request) {
  const auto& asked = request.request;
  if (asked.path_value("action") == "diff")
    return true;
  return asked.path_value("appId").empty()
         && (!asked.path_value("env").empty()
             || request.row->pattern.contains("/apps/search/"));
}

awaitable<result<ap::structure::Found>>
read_structure(const common::context& request, ap::structure::Read::Kind kind,
               std::string app) {
  ap::structure::Read what;
  what.set_kind(kind);
  what.mutable_place()->set_app(std::move(app));
  return read<model::apollo_structure_domain>(
      request.node, request.request.meta, what, consistency::local);
}

/// Accounts are shared with the other APIs, so having one must not be enough to
/// read what an access key protects.
awaitable<result<guarded_apps>> load_guarded(const common::context& request) {
  using model::apollo::lower;
  using question = ap::structure::Read;
  guarded_apps out;
  out.has_all_apps = reads_other_apps(request);
  if (!out.has_all_apps) {
    out.app = lower(place_in(request.request).app());
    if (out.app.empty())
      co_return out;
  }
  const auto keys = co_await read_structure(request, question::KEYS, out.app);
  MUSTER_CO_TRY(keys);
  for (const auto& key : keys->keys())
    if (key.is_enabled() && !key.only_observes())
      out.keys.emplace(lower(key.place().app()), lower(key.place().env()));
  if (out.keys.empty())
    co_return out;
  const auto names =
      co_await read_structure(request, question::DEFINITIONS, out.app);
  MUSTER_CO_TRY(names);
  for (const auto& one : names->definitions())
    if (one.is_public())
      out.public_names.emplace(lower(one.app()), lower(one.name()));
  co_return out;
}

bool is_within_rate(const common::context& request, const acc::Standing& who) {
  const bool is_consumer = who.has_consumer();
  const auto limit =
      is_consumer ? who.consumer().rate_limit() : who.token().rate_limit();
  if (limit == 0)
    return true;
  const auto id = is_consumer ? who.consumer().id() : who.token().id();
  // As in Apollo, a consumer is not limited during its first second.
  return api_context_of(request).rates->take(
             is_consumer ? 0 : 1, std::to_string(id), {.count = limit},
             request.node.time().steady(),
             milliseconds{is_consumer ? 1'000 : 0})
         == milliseconds{0};
}

http::response too_often(std::string_view cause, const http::request& asked) {
  auto out = framework_error(429, cause, asked);
  out.headers.emplace_back("Retry-After", "1");
  return out;
}

http::response deny(const error& why, std::string_view field,
                    const http::request& asked) {
  if (why.code == errc::resource_exhausted)
    return too_often(why.message, asked);
  // The request had no effect, whatever the outcome of the lookup was.
  if (why.code != errc::unauthenticated)
    return respond({errc::unavailable, why.message});
  auto out = field.contains(user_token_prefix)
                 ? ok(json::object{{"message", "Unauthorized user token"}})
                 : ok();
  out.status = 401;
  return out;
}

common::product_caller rejected(http::response with) {
  return {.rejection = std::move(with)};
}

} // namespace

awaitable<common::product_caller> identify(const common::context& request) {
  const auto wanted =
      (request.row->needs.product_flags & row_flag::for_people) != 0
          ? audience::people
          : audience::anybody;
  auto& asked = request.request;
  const auto field = common::trim(asked.header("Authorization"));
  auto shown = shown_by(request, field, wanted);
  if (!shown)
    shown = co_await log_in(request, field);
  if (!*shown)
    co_return rejected(deny(shown->error(), field, asked));
  auto standing = co_await load_standing(request, std::move(**shown));
  if (!standing)
    co_return rejected(deny(standing.error(), field, asked));
  std::optional<guarded_apps> guarded;
  // Consumers are created by an administrator and read everything, as in
  // Apollo.
  if (!standing->has_consumer() && !standing->is_administrator()) {
    auto loaded = co_await load_guarded(request);
    if (!loaded)
      co_return rejected(deny(loaded.error(), field, asked));
    guarded = std::move(*loaded);
  }
  auto who = api_caller_of(std::move(*standing), std::move(guarded));
  who.caller.from = asked.peer_ip;
  // Use the account's permissions, for operations that affect other APIs.
  if (const auto all = request.node.accounts();
      all && who.more->standing.has_user())
    if (auto account = all->find(who.name);
        account && account->unbounded == who.caller.who->unbounded)
      who.caller.who = std::move(account);
  // The access log and the audit records of rejections need the caller.
  asked.caller = who.caller;
  if (!is_within_rate(request, who.more->standing))
    co_return rejected(
        too_often("Too Many Requests, the flow is limited", asked));
  if (wanted == audience::people && who.is == api_caller::kind::consumer)
    co_return rejected(respond({errc::permission_denied,
                                "Access is denied: consumer tokens cannot "
                                "use this route; authenticate as a user"}));
  common::product_caller out;
  out.is_account = who.more->standing.has_user();
  out.principal = std::make_shared<const api_caller>(std::move(who));
  co_return out;
}

bool is_user(const api::node& node, std::string_view name) {
  if (name == built_in_user)
    return true;
  const auto table_snapshot = node.account_snapshot();
  return !name.empty() && name.size() <= standing_domain::text_bytes_max
         && is_utf8(name)
         && (!table_snapshot || table_snapshot->users().empty()
             || table_snapshot->users().find(name));
}

std::vector<std::string> audit_resources(const common::route& /*row*/,
                                         const http::request& request) {
  std::string out = "apollo";
  for (const auto& [name, value] : request.path_values)
    if (name != "token")
      out.append("/").append(value);
  return {audit::clip(out)};
}

void record_in_audit_log(const common::context& request,
                         const api_caller& caller, std::string_view author,
                         unsigned status) {
  using record = pb::AuditRecord;
  const auto& log = api_context_of(request).audit;
  const auto& asked = request.request;
  const auto flags = request.row->needs.product_flags;
  const bool only_reads = request.row->verb == http::method::get
                          || (flags & row_flag::only_reads) != 0;
  // The listener records rejections.
  if (!log || only_reads || status == 403)
    return;
  std::string detail;
  if (caller.is == api_caller::kind::consumer && !author.empty())
    detail.append(" operator=").append(author);
  if (caller.is == api_caller::kind::user_token)
    detail.append(" token=").append(caller.more->standing.token().prefix());
  if (common::params query; query.parse(asked.query))
    for (const auto* name : {"userId", "appId", "type", "envs", "key"})
      if (const auto value = query.find(name))
        detail.append(" ").append(name).append("=").append(*value);
  if (!caller.more->subject.empty())
    detail.append(" ").append(caller.more->subject);
  if (!asked.change_details.empty())
    detail.append(" ").append(asked.change_details.text());
  auto needs = request.row->needs;
  needs.recorded = common::audited::change;
  const common::audited_request what{
      .needs = needs,
      .outcome = status < 400 ? record::DONE : record::FAILED,
      .who = caller.caller,
      .changes = common::audit_operation(asked.verb, request.row->pattern),
      .subject = (flags & row_flag::changes_accounts) != 0 ? record::ACCOUNTS
                                                           : record::CONFIG};
  auto how = common::audit_exchange(asked, request.row->pattern, status);
  how.detail = common::trim(detail);
  if (api_context_of(request).is_console_context)
    how.transport = "console";
  log->add(common::audit_record(what, audit_resources(*request.row, asked),
                                std::move(how)));
}

} // namespace muster::apollo
