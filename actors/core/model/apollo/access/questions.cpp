#include <algorithm>
#include <set>
#include <utility>

#include "actors/core/model/accounts/tables.hpp"
#include "actors/core/model/apollo/access/tables.hpp"
#include "actors/core/model/apollo/settings.hpp"
#include "actors/core/model/rows.hpp"

namespace muster::model {

namespace apollo::callers {

std::optional<acc::Consumer> consumer_with(const state_reader& state,
                                           std::string_view token) {
  auto row = row_by<consumers, consumers_by_token>(state, token_key(token));
  return row && row->token() == token ? row : std::nullopt;
}

std::optional<acc::Person> person_named(const state_reader& state,
                                        const std::string& name) {
  const auto account = user_table::get(state, encode(name));
  if (!account)
    return std::nullopt;
  acc::Person out;
  out.set_name(name);
  if (const auto kept = profiles::get(state, encode(name));
      kept && kept->user_created_ms() == account->create_time_ms())
    *out.mutable_profile() = *kept;
  out.mutable_profile()->set_user_created_ms(account->create_time_ms());
  return out;
}

std::vector<std::string> roles_of_user(const state_reader& state,
                                       std::string_view user) {
  auto all = values_below(state, table_id::role_by_user, encode(user));
  for (auto& one : all)
    one = parse_role_binding_key(one).role;
  return all;
}

acc::UserToken as_of_now(const state_reader& state, acc::UserToken token) {
  if (token.user().empty() || token.revoked_ms() != 0)
    return token;
  const auto account = user_table::get(state, encode(token.user()));
  if (!account)
    token.set_revoked_ms(token.stamps().modified_ms());
  else if (account->credentials() != token.credentials())
    token.set_revoked_ms(
        std::max(account->modify_time_ms(), token.stamps().modified_ms()));
  return token;
}

namespace {

using acc::Read;
constexpr auto rows_max = apollo_access_domain::rows_max;

/// Returns false if there is no such user.
bool add_user(const state_reader& state, const std::string& name,
              acc::Standing& out) {
  if (name.empty()) {
    out.set_is_administrator(true);
    return true;
  }
  auto person = person_named(state, name);
  const auto account = user_table::get(state, encode(name));
  if (!person || !account)
    return false;
  *out.mutable_user() = std::move(*person);
  out.set_credentials(account->credentials());
  for (const auto& one : roles_of_user(state, name))
    if (one == admin_role)
      out.set_is_administrator(true);
    else if (one.starts_with(roles::front))
      out.add_roles(one.substr(roles::front.size()));
  return true;
}

/// Adds the branches of the applications in which the caller's permissions
/// differ by cluster.
void add_branches(const state_reader& state, const ap::Place& about,
                  acc::Standing& out) {
  std::set<std::string> wanted;
  const auto want = [&](const ap::Place& of) {
    const auto asked = lower(about.app());
    if (!of.cluster().empty()
        && (asked.empty() || of.app().empty() || lower(of.app()) == asked))
      wanted.insert(asked.empty() ? lower(of.app()) : asked);
  };
  for (const auto& name : out.roles())
    if (lower(name).contains("incluster+"))
      if (const auto one = roles::role_named(name))
        want(one->of);
  std::ranges::for_each(out.token().scope().namespaces(), want);
  for (const auto& app : wanted)
    for (const auto& row :
         rows_of<namespaces>(state, key_of(place_of(about.env(), app))))
      if (!row.parent_cluster().empty()) {
        auto& branch = *out.add_branches();
        *branch.mutable_place() = row.place();
        branch.set_parent_cluster(row.parent_cluster());
      }
}

void add_settings(const state_reader& state, const ap::Place& about,
                  acc::Standing& out) {
  const auto all = settings_of(state, {});
  out.set_creating_needs_role(flag_in(all, "role.create-application.enabled"));
  out.set_masters_need_role(flag_in(all, "role.manage-app-master.enabled"));
  out.set_token_days_usual(number_in(all, "user.token.defaultExpireDays", 90));
  out.set_token_days_max(number_in(all, "user.token.maxExpireDays", 365));
  const auto envs = envs_in(all, "configView.memberOnly.envs");
  for (const auto& one : envs)
    out.add_member_only_envs(one);
  if (!envs.empty() && !about.app().empty())
    for (const auto& one : rows_of<definitions>(state, app_key(about.app())))
      if (one.is_public())
        out.add_public_names(one.name());
}

void find_standing(const state_reader& state, const Read::Who& who,
                   acc::Found& answer) {
  acc::Standing out;
  if (who.has_consumer_token()) {
    auto row = consumer_with(state, who.consumer_token());
    if (!row)
      return;
    out.mutable_roles()->Swap(row->mutable_roles());
    *out.mutable_consumer() = std::move(*row);
  } else if (who.has_token_hash()) {
    const auto row = row_by<user_tokens, token_index>(
        state, encode("hash", who.token_hash()));
    if (!row || !add_user(state, row->user(), out))
      return;
    *out.mutable_token() = as_of_now(state, *row);
  } else {
    answer.set_place_exists(is_there(state, who.about()));
    if (!who.has_user() || !add_user(state, who.user(), out))
      return;
  }
  add_branches(state, who.about(), out);
  if (!out.has_consumer())
    add_settings(state, who.about(), out);
  *answer.mutable_standing() = std::move(out);
}

/// Counts matching rows and decides which of them belong to the page.
class pager {
public:
  explicit pager(const Read::Window& window)
      : to_skip_(window.skipped()), room_(std::min(window.size(), rows_max)) {}

  bool takes_next() {
    if (to_skip_ > 0) {
      --to_skip_;
      return false;
    }
    return room_ > 0 && room_-- > 0;
  }
  bool has_room() const { return room_ > 0; }

private:
  std::uint64_t to_skip_;
  std::uint32_t room_;
};

void list_consumers(const state_reader& state, const Read::Window& window,
                    acc::Found& answer) {
  pager shown(window);
  state.scan(consumers::id, {}, [&](std::string_view, std::string_view raw) {
    if (shown.takes_next())
      *answer.add_consumers() = consumers::parse(raw);
    return shown.has_room();
  });
}

void list_holders(const state_reader& state, const std::string& name,
                  acc::Found::People& out) {
  std::set<std::string> users;
  if (const auto role = roles::role_named(name))
    for (const auto& key : bindings_of(state, *role))
      users.insert(parse_role_binding_key(key).user);
  for (const auto& user : users)
    if (auto one = person_named(state, user))
      *out.add_all() = std::move(*one);
}

void list_users(const state_reader& state, const Read::Users& what,
                acc::Found& answer) {
  pager shown(what.window());
  const auto keyword = lower(what.keyword());
  state.scan(table_id::user, {}, [&](std::string_view key, std::string_view) {
    auto one = person_named(state, parse_name_key(key));
    if (one && (what.with_disabled() || !one->profile().is_disabled())
        && (lower(one->name()).contains(keyword)
            || lower(one->profile().display_name()).contains(keyword))
        && shown.takes_next())
      *answer.add_users() = std::move(*one);
    return shown.has_room();
  });
}

void list_tokens(const state_reader& state, const Read::Tokens& what,
                 acc::Found& answer) {
  const auto keyword = lower(what.keyword());
  scan_prefix(
      state, user_tokens::id, what.has_owner() ? encode(what.owner()) : "",
      [&](std::string_view, std::string_view raw) {
        auto row = user_tokens::parse(raw);
        if (!lower(row.user().empty() ? built_in_user : row.user())
                 .contains(keyword))
          return true;
        answer.set_has_more(std::cmp_equal(answer.tokens_size(), rows_max));
        if (!answer.has_more())
          *answer.add_tokens() = as_of_now(state, std::move(row));
        return !answer.has_more();
      });
}

} // namespace

} // namespace apollo::callers

std::optional<pb::apollo::access::Consumer>
apollo::consumer_named(const state_reader& state, std::string_view app) {
  return callers::consumers::get(state, app_key(app));
}

void apollo_access_domain::query(const state_reader& state, const read& request,
                                 found& output) {
  using namespace apollo::callers;
  switch (request.what_case()) {
  case read::kWho:
    return find_standing(state, request.who(), output);
  case read::kConsumers:
    return list_consumers(state, request.consumers(), output);
  case read::kConsumer:
    if (auto row = apollo::consumer_named(state, request.consumer()))
      *output.add_consumers() = std::move(*row);
    return;
  case read::kHolders:
    for (const auto& name : request.holders().roles())
      list_holders(state, name, *output.add_holders());
    return;
  case read::kUsers:
    return list_users(state, request.users(), output);
  case read::kTokens:
    return list_tokens(state, request.tokens(), output);
  case read::kSetting:
    return output.set_setting(
        apollo::text_in(apollo::settings_of(state, {}), request.setting()));
  default:
    return;
  }
}

} // namespace muster::model
