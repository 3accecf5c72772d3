#include <algorithm>
#include <array>
#include <limits>
#include <utility>

#include <google/protobuf/util/time_util.h>

#include "actors/core/accounts/table_snapshot.hpp"
#include "actors/core/base/text.hpp"
#include "actors/support/accounts/random.hpp"
#include "protocols/apis/apollo/access/routes.hpp"
#include "protocols/apis/apollo/access/secrets.hpp"
#include "protocols/apis/apollo/lists.hpp"
#include "protocols/apis/apollo/open_api/views.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/frontend/store/node_calls.hpp"

namespace muster::apollo {

namespace {
namespace caller_api {

using changed = access_domain::changed;
using found = access_domain::found;
using model::apollo::built_in_user;
using roles::kind;

std::string needed(call& in, std::string_view member,
                   std::string_view or_else) {
  auto value = in.trimmed(in.body(), member);
  in.require(!value.empty(), or_else);
  return value;
}

void set_window(call& in, acc::Read::Window& out, std::int64_t skipped,
                std::int64_t size) {
  in.require(
      skipped >= 0 && size > 0 && size <= access_domain::rows_max,
      "the page or offset must not be negative, and a page must have 1 to "
          + std::to_string(access_domain::rows_max) + " entries");
  out.set_skipped(static_cast<std::uint64_t>(skipped));
  out.set_size(static_cast<std::uint32_t>(size));
}

// -- consumers ----------------------------------------------------------------

json::object summary_of(const acc::Consumer& one) {
  const auto has = [&](kind is) {
    return std::ranges::find(one.roles(), roles::word_of(is))
           != one.roles().end();
  };
  return {{"consumerId", one.id()},
          {"appId", one.app()},
          {"name", one.name()},
          {"orgId", one.org_id()},
          {"orgName", one.org_name()},
          {"ownerName", one.owner_name()},
          {"ownerEmail", one.owner_email()},
          {"allowCreateApplication", has(kind::create_app)},
          {"allowManageUsers", has(kind::manage_users)},
          {"rateLimit", one.rate_limit()}};
}

/// A limit also applies if `rateLimitEnabled` is absent.
std::uint32_t rate_limit_of(call& in) {
  const auto limit = in.number(in.body(), "rateLimit");
  if (!in.flag(in.body(), "rateLimitEnabled", limit != 0))
    return 0;
  in.require(limit > 0 && limit <= std::numeric_limits<std::int32_t>::max(),
             "rate limit must be greater than 1");
  return static_cast<std::uint32_t>(limit);
}

step create_consumer(call& in) {
  constexpr std::uint64_t year_2099_ms = 4'070'908'800'000;
  constexpr std::size_t token_letters = 64;
  access_domain::change what;
  *what.mutable_by() = in.author();
  auto& one = *what.mutable_make_consumer();
  const auto& body = in.body();
  one.set_app(needed(in, "appId", "appId can not be blank"));
  one.set_name(needed(in, "name", "app name can not be blank"));
  one.set_owner_name(needed(in, "ownerName", "ownerName can not be blank"));
  one.set_org_id(needed(in, "orgId", "orgId can not be blank"));
  one.set_org_name(in.text(body, "orgName"));
  one.set_rate_limit(rate_limit_of(in));
  in.require(is_user(in.node, one.owner_name()),
             "user not exists for userName:" + one.owner_name());
  one.set_expires_ms(parse_timestamp_param(in, "expires", in.query("expires"))
                         .value_or(year_2099_ms));
  in.require(one.expires_ms() > now_of(in), "expires must be in the future");
  one.set_token(in.trimmed(body, "token"));
  if (one.token().empty())
    one.set_token(accounts::random_letters("0123456789abcdef", token_letters));
  in.require(!is_same_secret(one.token(), in.shared.admin_token),
             "token must differ from apollo.admin-token");
  if (in.flag(body, "allowCreateApplication"))
    one.add_roles(roles::name_of({kind::create_app, {}}));
  if (in.flag(body, "allowManageUsers"))
    one.add_roles(roles::name_of({kind::manage_users, {}}));
  in.who.more->subject = "appId=" + one.app();
  return propose<access_domain>(what, [](call&, const changed& done) {
    auto out = summary_of(done.consumer());
    out["token"] = done.consumer().token();
    return ok(out);
  });
}

step list_consumers(call& in) {
  const auto [page, size] = in.paging(10);
  access_domain::read what;
  set_window(in, *what.mutable_consumers(), std::int64_t{page} * size, size);
  return ask<access_domain>(what, [](call&, const found& answer) {
    return ok(views_of(answer.consumers(), summary_of));
  });
}

step show_consumer_token(call& in) {
  access_domain::read what;
  what.set_consumer(name_in_query(in, "appId"));
  return ask<access_domain>(what, [](call&, const found& answer) {
    if (answer.consumers().empty())
      return ok();
    const auto& one = answer.consumers(0);
    json::object out{
        {"id", one.id()},
        {"consumerId", one.id()},
        {"token", one.token()},
        {"rateLimit", one.rate_limit()},
        {"expires", date_text(one.expires_ms())},
        {"roles", json::array(one.roles().begin(), one.roles().end())}};
    add_stamps(out, one.stamps());
    return ok(out);
  });
}

std::vector<roles::role> roles_asked(call& in) {
  const auto type = in.required("type");
  ap::Place place;
  place.set_app(
      valid_name(in, needed(in, "appId", "Params(AppId) can not be empty.")));
  if (common::same_letters(type, "AppRole"))
    return {{kind::master, place}};
  in.require(common::same_letters(type, "NamespaceRole"),
             "type must be AppRole or NamespaceRole");
  place.set_name(
      valid_name(in, needed(in, "namespaceName",
                            "Params(NamespaceName) can not be empty.")));
  auto envs = split_comma_list(in.query("envs"));
  for (auto& one : envs)
    one = in.env(one);
  if (envs.empty()) {
    in.require(common::blank(in.query("envs")),
               "envs must list at least one environment");
    envs.emplace_back();
  }
  std::vector<roles::role> out;
  for (const auto& one : envs) {
    place.set_env(one);
    out.push_back({kind::modify, place});
    out.push_back({kind::release, place});
  }
  return out;
}

step assign_consumer_roles(call& in) {
  access_domain::change what;
  *what.mutable_by() = in.author();
  what.mutable_consumer_roles()->set_token(in.path("token"));
  for (const auto& one : roles_asked(in))
    what.mutable_consumer_roles()->add_roles(roles::name_of(one));
  return propose<access_domain>(what, [](call& at, const changed& done) {
    const auto& to = done.consumer();
    auto& subject = at.who.more->subject;
    subject = "consumerId=" + std::to_string(to.id());
    json::array out;
    for (const auto& name : to.roles()) {
      json::object one{{"consumerId", to.id()}, {"roleName", name}};
      add_stamps(one, to.stamps());
      out.push_back(std::move(one));
      subject += " " + name;
    }
    return ok(out);
  });
}

step delete_consumer(call& in) {
  access_domain::change what;
  *what.mutable_by() = in.author();
  what.set_delete_consumer(name_in_query(in, "appId"));
  return propose<access_domain>(what);
}

// -- users --------------------------------------------------------------------

/// Any user can list users, because they select each other by name.
void need_to_see_users(call& in) {
  if (in.who.is != api_caller::kind::user)
    in.need(right::manage_users);
}

acc::Person built_in_person() {
  acc::Person out;
  out.set_name(built_in_user);
  return out;
}

step current_user(call& in) {
  const auto& standing = in.who.more->standing;
  return ok(
      person_view(standing.has_user() ? standing.user() : built_in_person()));
}

step search_users(call& in) {
  access_domain::read what;
  auto& users = *what.mutable_users();
  users.set_keyword(std::string(common::trim(in.query("keyword"))));
  users.set_with_disabled(in.flag("includeInactiveUsers", false));
  set_window(in, *users.mutable_window(), in.number("offset", 0),
             in.number("limit", 10));
  return ask<access_domain>(what, [](call&, const found& answer) {
    return ok(views_of(answer.users(), person_view));
  });
}

step show_user(call& in) {
  access_domain::read what;
  what.mutable_who()->set_user(in.path("userId"));
  return ask<access_domain>(what, [](call& at, const found& answer) {
    const auto name = at.path("userId");
    if (answer.standing().has_user())
      return ok(person_view(answer.standing().user()));
    at.require(name == built_in_user, "user not exists for userName:" + name);
    return ok(person_view(built_in_person()));
  });
}

/// Uses the account actor, which responds once this node knows the user.
awaitable<step> put_user(call& in, access_domain::change what,
                         std::string password) {
  if (!password.empty()) {
    auto hash = co_await in.shared.authn->hash(std::move(password));
    MUSTER_CO_TRY(hash);
    what.mutable_put_user()->set_password_hash(std::move(*hash));
  }
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(now_of(in));
  model::pack(access_domain::number, what, *command);
  api::change_accounts message{in.request.meta, std::move(command)};
  const auto done =
      co_await common::ask(in.node.account_cache(), std::move(message));
  MUSTER_CO_TRY(done);
  if (done->code != errc::ok)
    co_return std::unexpected(done->to_error());
  co_return ok();
}

step put_user_step(access_domain::change what, std::string password) {
  return step::later([change = std::move(what), word = std::move(password)](
                         call& in) { return put_user(in, change, word); });
}

bool has_only_apollo_roles(const accounts::table_snapshot& table_snapshot,
                           std::string_view user) {
  const auto held = table_snapshot.roles_of_users().find(user);
  return !held || std::ranges::all_of(held->roles, [&](const std::string& one) {
    return one.starts_with(roles::front) && !table_snapshot.roles().find(one);
  });
}

/// A password is valid in every API, while the admin token and user tokens have
/// permissions in Apollo only. If this is false, the change is refused for a
/// user who has permissions elsewhere.
bool may_set_any_password(const call& in, std::string_view user) {
  const bool is_logged_in =
      in.who.is == api_caller::kind::user && in.who.more->standing.has_user();
  // Without authentication, the Nacos API lets anyone set any password.
  if (is_logged_in || !in.shared.auth.any())
    return true;
  // The tables reserve this name, but its account is an ordinary one.
  const auto table_snapshot = in.node.account_snapshot();
  return user == built_in_user && table_snapshot
         && has_only_apollo_roles(*table_snapshot, user);
}

/// Builds the fields that both user changes have in common.
access_domain::change user_change(call& in, bool may_be_oneself) {
  access_domain::change what;
  auto& user = *what.mutable_put_user();
  user.set_name(in.trimmed(in.body(), "username"));
  if (const auto on = in.text(in.body(), "enabled"); !on.empty())
    user.set_is_disabled(!in.flag(in.body(), "enabled"));
  const bool is_oneself = may_be_oneself && in.who.is == api_caller::kind::user
                          && user.name() == in.who.name && !user.is_disabled();
  if (is_oneself)
    in.need_nothing();
  else
    in.need(right::manage_users);
  user.set_may_change_anybody(is_oneself || in.who.may(right::super_admin, {}));
  *what.mutable_by() = in.author();
  in.require(!user.name().empty(), "Username and password can not be empty.");
  in.require(in.shared.authn != nullptr,
             "accounts are not available on this server");
  in.who.more->subject = "username=" + user.name();
  return what;
}

/// Returns repeated digits, digit sequences and runs of adjacent keys.
std::vector<std::string> usual_weak_parts() {
  constexpr std::string_view digits = "01234567890";
  auto out = split_comma_list("1q2w,2w3e,3e4r,5t6y,abcd,qwer,asdf,zxcv");
  for (std::size_t at = 0; at + 1 < digits.size(); ++at) {
    out.emplace_back(3, digits[at]);
    if (const auto run = digits.substr(at, 4); run.size() == 4) {
      out.emplace_back(run);
      out.emplace_back(run.rbegin(), run.rend());
    }
  }
  return out;
}

step save_user(call& in) {
  const bool is_new = in.flag("isCreate", false);
  auto what = user_change(in, !is_new);
  auto& user = *what.mutable_put_user();
  user.set_is_new(is_new);
  const auto& body = in.body();
  if (body.find("userDisplayName") != nullptr)
    user.set_display_name(in.text(body, "userDisplayName"));
  if (body.find("email") != nullptr)
    user.set_email(in.text(body, "email"));
  const auto password = in.text(body, "password");
  in.require(!is_new || !password.empty(),
             "Username and password can not be empty.");
  if (!password.empty() && !may_set_any_password(in, user.name()))
    user.set_may_change_anybody(false);
  access_domain::read weak;
  weak.set_setting("apollo.portal.auth.user-password-not-allow-list");
  return ask<access_domain>(weak, [what, password](call& at,
                                                   const found& answer) {
    using model::apollo::lower;
    const auto own = split_comma_list(lower(answer.setting()));
    for (const auto& part : own.empty() ? usual_weak_parts() : own)
      at.require(!lower(password).contains(part),
                 "Passwords cannot be consecutive, regular letters or numbers. "
                 "And cannot be commonly used.");
    return put_user_step(what, password);
  });
}

step enable_user(call& in) {
  auto what = user_change(in, false);
  in.require(what.put_user().has_is_disabled(), "enabled must be 1 or 0");
  return put_user_step(std::move(what), {});
}

using enum audience;
using enum http::method;

constexpr std::array rows{
    row<create_consumer, right::super_admin, people>(post,
                                                     APOLLO_V1 "/consumers"),
    row<list_consumers, right::super_admin, people>(get,
                                                    APOLLO_V1 "/consumers"),
    row<delete_consumer, right::super_admin, people>(del, APOLLO_V1
                                                     "/consumers/by-appId"),
    row<show_consumer_token, right::super_admin, people>(
        get, APOLLO_V1 "/consumer-tokens/by-appId"),
    row<assign_consumer_roles, right::super_admin, people>(
        post, APOLLO_V1 "/consumers/{token}/assign-role"),
    row<current_user, any_caller, people>(get, APOLLO_V1 "/user"),
    row<search_users, need_to_see_users>(get, APOLLO_V1 "/users"),
    row<save_user, in_operation>(post, APOLLO_V1 "/users"),
    row<enable_user, in_operation>(put, APOLLO_V1 "/users/enabled"),
    row<show_user, need_to_see_users>(get, APOLLO_V1 "/users/{userId}"),
};

/// Normalizes a time to RFC 3339.
std::string in_one_form(std::string text) {
  constexpr std::size_t date_length = 10;
  constexpr std::size_t compact_length = 14;
  if (text.size() == compact_length && parse_number<std::uint64_t>(text))
    text.insert(12, ":").insert(10, ":").insert(8, "T").insert(6, "-").insert(
        4, "-");
  if (text.size() == date_length)
    text += "T00:00:00";
  if (text.size() <= date_length)
    return text;
  text[date_length] = 'T';
  const auto zone = text.find_first_of("Z+-", date_length);
  if (zone == std::string::npos)
    text += 'Z';
  else if (text.size() - zone == 5)
    text.insert(zone + 3, ":");
  return text;
}

} // namespace caller_api
} // namespace

json::object person_view(const acc::Person& row) {
  const auto& profile = row.profile();
  return {{"userId", row.name()},
          {"name", profile.display_name().empty() ? row.name()
                                                  : profile.display_name()},
          {"email", profile.email()},
          {"enabled", profile.is_disabled() ? 0 : 1}};
}

std::string name_in_query(call& in, std::string_view name) {
  return std::string(common::trim(in.required(name)));
}

std::optional<std::uint64_t>
parse_timestamp_param(call& in, std::string_view name, std::string_view text) {
  using google::protobuf::util::TimeUtil;
  constexpr std::size_t millisecond_digits = 13;
  text = common::trim(text);
  if (text.empty())
    return std::nullopt;
  if (const auto ms = parse_number<std::uint64_t>(text);
      ms && text.size() == millisecond_digits)
    return ms;
  google::protobuf::Timestamp moment;
  in.require(
      TimeUtil::FromString(caller_api::in_one_form(std::string(text)), &moment),
      std::string(name)
          + " must be a time such as 20300131100000 or 2030-01-31T10:00:00Z");
  return std::max<std::int64_t>(TimeUtil::TimestampToMilliseconds(moment), 0);
}

std::span<const common::route> caller_routes() {
  static constexpr auto all = on_accounts(caller_api::rows);
  return all;
}

} // namespace muster::apollo
