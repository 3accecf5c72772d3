#include <algorithm>
#include <initializer_list>
#include <utility>

#include "actors/core/model/accounts/domain.hpp"
#include "actors/core/model/accounts/tables.hpp"
#include "actors/core/model/apollo/access/tables.hpp"
#include "actors/core/model/check.hpp"
#include "actors/core/model/rows.hpp"

namespace muster::model {

namespace apollo::callers {

namespace {

using domain = apollo_access_domain;
using acc::Change;

// -- bounds -------------------------------------------------------------------

struct named_text {
  const char* name;
  std::string_view text;
};

result<void> check_texts(std::initializer_list<named_text> all) {
  for (const auto& one : all)
    if (one.text.size() > domain::text_bytes_max)
      return refuse(std::string(one.name) + " is longer than "
                    + std::to_string(domain::text_bytes_max) + " bytes");
  return {};
}

template <class Texts>
result<void> check_list(const char* name, const Texts& all) {
  if (all.size() > domain::entries_max)
    return refuse(std::string(name) + " has more than "
                  + std::to_string(domain::entries_max) + " entries");
  for (const auto& one : all)
    MUSTER_TRY(check_texts({{name, one}}));
  return {};
}

/// The token appears unescaped in headers and paths.
bool is_consumer_token(std::string_view text) {
  constexpr std::size_t bytes_max = 128;
  return !text.empty() && text.size() <= bytes_max
         && !text.starts_with(user_token_prefix)
         && std::ranges::all_of(text,
                                [](char c) { return c > ' ' && c <= '~'; });
}

result<void> check_consumer(const acc::Consumer& one) {
  if (one.app().empty())
    return refuse("appId can not be blank");
  if (!is_consumer_token(one.token()))
    return refuse("a token must have 1 to 128 printable ASCII characters, "
                  "without spaces, and must not start with apollo_pat_");
  return check_texts({{"appId", one.app()},
                      {"name", one.name()},
                      {"orgId", one.org_id()},
                      {"orgName", one.org_name()},
                      {"ownerName", one.owner_name()},
                      {"ownerEmail", one.owner_email()},
                      {"operator", one.stamps().created_by()},
                      {"operator", one.stamps().modified_by()}});
}

result<void> check_token(const acc::UserToken& one) {
  const auto& scope = one.scope();
  std::vector<std::string> parts;
  for (const auto& each : scope.namespaces())
    parts.push_back(each.app() + each.env() + each.cluster() + each.name());
  for (auto fine :
       {check_list("operations", scope.operations()),
        check_list("appIds", scope.apps()), check_list("envs", scope.envs()),
        check_list("namespaces", parts)})
    MUSTER_TRY(fine);
  return check_texts({{"userId", one.user()},
                      {"name", one.name()},
                      {"tokenPrefix", one.prefix()},
                      {"token", one.hash()},
                      {"revokedBy", one.revoked_by()}});
}

pb::UserPut account_of(const Change::PutUser& what) {
  pb::UserPut out;
  out.set_name(what.name());
  out.set_mode(what.is_new() ? pb::UserPut::CREATE : pb::UserPut::UPDATE);
  if (what.has_password_hash())
    out.set_password_hash(what.password_hash());
  return out;
}

result<void> check_change(const Change& what) {
  switch (what.what_case()) {
  case Change::kMakeConsumer:
    MUSTER_TRY(check_list("roles", what.make_consumer().roles()));
    return check_consumer(what.make_consumer());
  case Change::kDeleteConsumer:
    return check_texts({{"appId", what.delete_consumer()}});
  case Change::kConsumerRoles:
    MUSTER_TRY(check_list("roles", what.consumer_roles().roles()));
    return check_texts({{"token", what.consumer_roles().token()}});
  case Change::kUserRoles:
    MUSTER_TRY(check_list("userIds", what.user_roles().users()));
    return check_texts({{"role", what.user_roles().role()}});
  case Change::kPutUser:
    MUSTER_TRY(account_domain::check(account_of(what.put_user())));
    return check_texts({{"userDisplayName", what.put_user().display_name()},
                        {"email", what.put_user().email()}});
  case Change::kMakeToken:
    return check_token(what.make_token());
  case Change::kEndToken:
    MUSTER_TRY(check_token(what.end_token().successor()));
    return check_texts({{"userId", what.end_token().owner()}});
  default:
    return missing("change");
  }
}

// -- consumers ----------------------------------------------------------------

result<void> delete_consumer(work& on, const std::string& app) {
  if (!consumer_named(on.state, app))
    return refuse("ConsumerApp not exist");
  consumers::erase(on.state, app_key(app));
  return {};
}

result<void> give_roles(work& on, const Change::ConsumerRoles& what,
                        acc::Consumer& out) {
  auto row = consumer_with(on.state, what.token());
  if (!row || row->expires_ms() <= on.time_ms)
    return refuse("Token is Illegal");
  for (const auto& name : what.roles()) {
    const auto one = roles::role_named(name);
    if (!one || !is_there(on.state, one->of))
      return refuse(name.starts_with("Master")
                        ? "App's role does not exist. Please check whether app "
                          "has created."
                        : "Namespace's role does not exist. Please check "
                          "whether namespace has created.");
    add_role(*row, *one);
    add_role(out, *one);
  }
  on.stamp(*row->mutable_stamps());
  consumers::put(on.state, app_key(row->app()), *row);
  out.set_id(row->id());
  on.stamp(*out.mutable_stamps());
  return {};
}

// -- users --------------------------------------------------------------------

std::unexpected<error> no_such_user(const std::string& name) {
  return refuse("user not exists for userName:" + name);
}

result<void> change_roles(work& on, const Change::UserRoles& what) {
  const auto role = roles::role_named(what.role());
  if (!role || !is_there(on.state, role->of))
    return fail(errc::not_found,
                "role not found for roleName:" + what.role()
                    + "; its application, cluster or namespace does not exist");
  const auto bindings = bindings_of(on.state, *role);
  for (const auto& user : what.users()) {
    // The built-in user always has all permissions.
    const bool is_account = person_named(on.state, user).has_value();
    if (!is_account && (user != built_in_user || what.takes_away()))
      return no_such_user(user);
    bool has = !is_account;
    for (const auto& key : bindings)
      if (parse_role_binding_key(key).user == user) {
        has = true;
        if (what.takes_away())
          role_binding_table::erase(on.state, key);
      }
    if (has && !what.takes_away() && !what.may_repeat())
      return refuse(user + " already authorized");
    if (!has && !what.takes_away())
      add_binding(on, *role, user);
  }
  return {};
}

/// Setting a user's password gives access to all of that user's permissions, on
/// every API.
result<void> check_reach(const state_reader& state,
                         const Change::PutUser& what) {
  const auto held = roles_of_user(state, what.name());
  const bool is_beyond =
      what.name() == built_in_user
      || !std::ranges::all_of(held, [&](const std::string& one) {
           return one.starts_with(roles::front)
                  && !has_rows(state, table_id::permission, encode(one));
         });
  if (is_beyond && !what.may_change_anybody())
    return fail(errc::permission_denied,
                "cannot change the user " + what.name()
                    + ", who has permissions beyond Apollo's roles; log in "
                      "as a Muster administrator");
  if (what.is_disabled() && std::ranges::find(held, admin_role) != held.end())
    return refuse("an administrator cannot be disabled");
  return {};
}

result<void> put_user(work& on, const apply_step& step,
                      const Change::PutUser& what) {
  const auto known = person_named(on.state, what.name());
  if (known && what.is_new())
    return refuse("user already exists for userName:" + what.name());
  if (!known && !what.is_new())
    return no_such_user(what.name());
  MUSTER_TRY(check_reach(on.state, what));
  if (what.is_new() || what.has_password_hash()) {
    auto done = account_domain::apply(
        {step.time_ms, step.partition, step.index, on.state}, account_of(what));
    if (done.result.code != errc::ok)
      return refuse(std::move(done.result.message));
  }
  acc::Profile profile;
  if (known)
    profile = known->profile();
  else
    profile.set_user_created_ms(step.time_ms);
  if (what.has_display_name())
    profile.set_display_name(what.display_name());
  if (what.has_email())
    profile.set_email(what.email());
  if (what.has_is_disabled())
    profile.set_is_disabled(what.is_disabled());
  profiles::put(on.state, encode(what.name()), profile);
  return {};
}

// -- users' tokens ------------------------------------------------------------

bool is_active(const work& on, const acc::UserToken& one) {
  return one.expires_ms() > on.time_ms
         && as_of_now(on.state, one).revoked_ms() == 0;
}

/// At the limit, the oldest inactive token is deleted to make room.
result<void> make_token(work& on, acc::UserToken wanted, acc::UserToken& out) {
  wanted.clear_stamps();
  if (!is_active(on, wanted))
    return refuse("Token is not active");
  const auto held = rows_of<user_tokens>(on.state, encode(wanted.user()));
  if (held.size() >= domain::user_tokens_max) {
    const auto ended = std::ranges::find_if(
        held, [&](const acc::UserToken& one) { return !is_active(on, one); });
    if (ended == held.end())
      return refuse("a user has at most "
                    + std::to_string(domain::user_tokens_max)
                    + " active tokens; revoke one first");
    user_tokens::erase(on.state, encode(ended->user(), ended->id()));
  }
  if (on.state.get(token_index::id, encode("hash", wanted.hash())))
    return refuse("the token already exists; create another one");
  wanted.set_id(on.allocate_id("user token"));
  on.stamp(*wanted.mutable_stamps());
  user_tokens::put(on.state, encode(wanted.user(), wanted.id()), wanted);
  out = std::move(wanted);
  return {};
}

result<void> end_token(work& on, const Change::EndToken& what,
                       acc::UserToken& out) {
  auto row =
      row_by<user_tokens, token_index>(on.state, encode("id", what.id()));
  if (!row || (what.has_owner() && what.owner() != row->user()))
    return fail(errc::not_found,
                "user token not found for id:" + std::to_string(what.id()));
  const auto key = encode(row->user(), row->id());
  auto next = *row;
  if (what.erases()) {
    user_tokens::erase(on.state, key);
  } else if (row->revoked_ms() == 0) {
    row->set_revoked_ms(on.time_ms);
    row->set_revoked_by(on.by.user());
    on.stamp(*row->mutable_stamps());
    user_tokens::put(on.state, key, *row);
  }
  if (!what.has_successor())
    return {};
  next.set_prefix(what.successor().prefix());
  next.set_hash(what.successor().hash());
  return make_token(on, std::move(next), out);
}

result<void> apply_change(work& on, const apply_step& step, const Change& what,
                          acc::Changed& out) {
  switch (what.what_case()) {
  case Change::kMakeConsumer: {
    auto made = make_consumer(on, what.make_consumer());
    MUSTER_TRY(made);
    *out.mutable_consumer() = std::move(*made);
    return {};
  }
  case Change::kDeleteConsumer:
    return delete_consumer(on, what.delete_consumer());
  case Change::kConsumerRoles:
    return give_roles(on, what.consumer_roles(), *out.mutable_consumer());
  case Change::kUserRoles:
    return change_roles(on, what.user_roles());
  case Change::kPutUser:
    return put_user(on, step, what.put_user());
  case Change::kMakeToken:
    return make_token(on, what.make_token(), *out.mutable_token());
  case Change::kEndToken:
    return end_token(on, what.end_token(), *out.mutable_token());
  default:
    return missing("change");
  }
}

} // namespace

} // namespace apollo::callers

result<pb::apollo::access::Consumer>
apollo::make_consumer(work& on, pb::apollo::access::Consumer desired) {
  using namespace callers;
  MUSTER_TRY(check_consumer(desired));
  if (consumer_named(on.state, desired.app()))
    return refuse("Consumer already exist");
  if (on.state.get(consumers_by_token::id, token_key(desired.token())))
    return refuse(
        "another consumer already uses this token; choose a different one");
  const auto asked = std::exchange(*desired.mutable_roles(), {});
  for (const auto& name : asked)
    if (const auto one = roles::role_named(name);
        one && is_there(on.state, one->of))
      add_role(desired, *one);
  if (const auto owner = person_named(on.state, desired.owner_name());
      owner && desired.owner_email().empty())
    desired.set_owner_email(owner->profile().email());
  desired.set_id(on.allocate_id("consumer"));
  if (!desired.has_stamps())
    on.stamp(*desired.mutable_stamps());
  consumers::put(on.state, app_key(desired.app()), desired);
  return desired;
}

result<void> apollo_access_domain::check(const change& update) {
  using namespace apollo::callers;
  MUSTER_TRY(check_texts({{"operator", update.by().user()}}));
  return check_change(update);
}

applied apollo_access_domain::apply(const apply_step& step,
                                    const change& update) {
  changed out;
  return apollo::apply_whole(step, update.by(), out, [&](apollo::work& on) {
    return apollo::callers::apply_change(on, step, update, out);
  });
}

} // namespace muster::model
