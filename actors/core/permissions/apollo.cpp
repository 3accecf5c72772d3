#include "actors/core/permissions/apollo.hpp"

#include <algorithm>
#include <initializer_list>
#include <iterator>
#include <utility>

#include "actors/core/model/apollo/access.hpp"

namespace muster::apollo {

namespace {

using model::apollo::lower;
using model::apollo::place_of;
using policies = std::vector<access::policy>;
using roles::kind;

/// Indexed by `right`.
constexpr std::array<std::string_view, 11> words{"read",
                                                 "modify",
                                                 "release",
                                                 "create-namespace",
                                                 "delete-namespace",
                                                 "create-cluster",
                                                 "assign-role",
                                                 "create-app",
                                                 "manage-users",
                                                 "manage-masters",
                                                 "super-admin"};
/// `read` for data outside any environment: an application and its definitions.
constexpr std::string_view see = "see";
/// `read` for a namespace that only members can read.
constexpr std::string_view read_as_member = "read-as-member";
constexpr std::string_view any = "*";

std::string_view word_of(right one) {
  return words.at(static_cast<std::size_t>(one));
}

/// Formats `/modify/a:shop/e:dev/c:default/n:application/`. Each tag occurs
/// once, so a star matches exactly one part although it can cross slashes. An
/// empty part is written as `absent`.
std::string resource_of(std::string_view word, const ap::Place& where,
                        std::string_view absent) {
  auto out = "/" + std::string(word);
  const auto add = [&](const char* tag, const std::string& part) {
    out.append(tag).append(part.empty() ? absent : "");
    for (const char c : lower(part))
      out += c == '/' || c == ':' || c == '*' ? '?' : c;
  };
  add("/a:", where.app());
  add("/e:", where.env());
  add("/c:", where.cluster());
  add("/n:", where.name());
  return out + "/";
}

void allow(policies& to, std::string_view word, const ap::Place& where = {}) {
  to.push_back({access::pattern::glob(resource_of(word, where, any)),
                access::action_set::all()});
}

void allow(policies& to, std::initializer_list<right> some,
           const ap::Place& where = {}) {
  for (const auto one : some)
    allow(to, word_of(one), where);
}

std::shared_ptr<const access::role> role_of(std::string name, policies all) {
  return std::make_shared<const access::role>(std::move(name), std::move(all));
}

void add_policies(policies& to, const roles::role& one, bool is_consumer) {
  switch (one.is) {
  case kind::master:
    allow(to,
          {right::create_namespace, right::delete_namespace,
           right::create_cluster, right::app_admin},
          one.of);
    // A user who is a master must grant these permissions to themselves.
    if (is_consumer)
      allow(to, {right::modify, right::release}, one.of);
    break;
  case kind::modify:
  case kind::modify_cluster:
    allow(to, {right::modify}, one.of);
    break;
  case kind::release:
  case kind::release_cluster:
    allow(to, {right::release}, one.of);
    break;
  case kind::manage_masters:
    if (!is_consumer)
      allow(to, {right::manage_masters}, one.of);
    return;
  case kind::create_app:
    return allow(to, {right::create_app});
  case kind::manage_users:
    return allow(to, {right::manage_users});
  }
  allow(to, read_as_member, one.of);
}

policies of_everybody(const acc::Standing& standing) {
  policies out;
  allow(out, see);
  allow(out, {right::read});
  if (!standing.has_consumer() && !standing.creating_needs_role())
    allow(out, {right::create_app});
  if (!standing.has_consumer() && !standing.masters_need_role())
    allow(out, {right::manage_masters});
  return out;
}

policies of_operation(right gives) {
  policies out;
  allow(out, {gives});
  if (gives == right::read)
    allow(out, read_as_member);
  if (gives == right::app_admin || gives == right::super_admin)
    allow(out, {right::app_admin, right::manage_masters});
  if (gives != right::create_app && gives != right::manage_users)
    allow(out, see);
  return out;
}

/// A token that is restricted to certain places has a global permission only if
/// it names that operation.
std::vector<std::shared_ptr<const access::role>>
limits_of(const acc::Scope& scope) {
  policies operations;
  policies placeless{{access::pattern::exactly(resource_of(see, {}, {})),
                      access::action_set::all()}};
  for (const auto& [name, gives] : token_operations) {
    if (std::ranges::find(scope.operations(), name) == scope.operations().end())
      continue;
    std::ranges::move(of_operation(gives), std::back_inserter(operations));
    if (is_system_permission(gives))
      placeless.push_back(
          {access::pattern::exactly(resource_of(word_of(gives), {}, {})),
           access::action_set::all()});
  }
  auto apps = placeless;
  for (const auto& app : scope.apps())
    allow(apps, any, place_of({}, app));
  auto envs = placeless;
  allow(envs, see);
  for (const auto& env : scope.envs())
    allow(envs, any, place_of(env, {}));
  auto names = placeless;
  for (const auto& place : scope.namespaces()) {
    allow(names, any, place);
    allow(names, see, place_of({}, place.app()));
  }
  std::vector<std::shared_ptr<const access::role>> out;
  if (!scope.operations().empty())
    out.push_back(role_of("operations", std::move(operations)));
  if (!scope.apps().empty())
    out.push_back(role_of("appIds", std::move(apps)));
  if (!scope.envs().empty())
    out.push_back(role_of("envs", std::move(envs)));
  if (!scope.namespaces().empty())
    out.push_back(role_of("namespaces", std::move(names)));
  return out;
}

/// Returns the caller with all of its permissions in the application.
access::caller caller_in(const api_caller& who, const std::string& app) {
  const auto& known = *who.more;
  policies here;
  const auto [first, behind] = known.held.equal_range(lower(app));
  for (auto one = first; one != behind; ++one)
    add_policies(here, one->second, known.standing.has_consumer());
  auto whole = *who.caller.who;
  whole.roles = {known.everywhere, role_of(app, std::move(here))};
  auto out = who.caller;
  out.who = std::make_shared<const access::principal>(std::move(whole));
  for (const auto& limit : known.limits) {
    access::principal part{
        .name = who.name, .roles = {limit}, .within = std::move(out.who)};
    out.who = std::make_shared<const access::principal>(std::move(part));
  }
  return out;
}

ap::Place in_parent_cluster(const acc::Standing& standing, ap::Place where) {
  for (const auto& one : standing.branches())
    if (const auto& branch = one.place();
        lower(branch.cluster()) == lower(where.cluster())
        && lower(branch.app()) == lower(where.app())
        && lower(branch.name()) == lower(where.name())
        && branch.env() == where.env()) {
      where.set_cluster(one.parent_cluster());
      break;
    }
  return where;
}

std::string_view word_for_reading(const api_caller::details& known,
                                  const ap::Place& where) {
  if (where.env().empty())
    return see;
  if (!where.name().empty() && known.guarded && known.guarded->guards(where))
    return read_as_member;
  const auto& standing = known.standing;
  const auto& envs = standing.member_only_envs();
  const bool is_hidden =
      !where.name().empty()
      && std::ranges::find(envs, where.env()) != envs.end()
      && std::ranges::none_of(standing.public_names(), [&](const auto& one) {
           return lower(one) == lower(where.name());
         });
  return is_hidden ? read_as_member : word_of(right::read);
}

} // namespace

api_caller api_caller_of(acc::Standing standing,
                         std::optional<guarded_apps> guarded) {
  api_caller out;
  if (standing.has_consumer()) {
    out.name = standing.consumer().app();
  } else {
    out.is = standing.has_token() ? api_caller::kind::user_token
                                  : api_caller::kind::user;
    out.name = standing.has_user() ? standing.user().name()
                                   : model::apollo::built_in_user;
  }
  out.caller.who = std::make_shared<const access::principal>(access::principal{
      .name = (standing.has_consumer() ? "consumer:" : "") + out.name,
      .unbounded = standing.is_administrator(),
      .roles = {},
      .within = {}});
  auto more = std::make_shared<api_caller::details>();
  auto everywhere = of_everybody(standing);
  for (const auto& name : standing.roles()) {
    const auto one = roles::role_named(name);
    if (one && one->of.app().empty())
      add_policies(everywhere, *one, standing.has_consumer());
    else if (one)
      more->held.emplace(one->of.app(), *one);
  }
  more->everywhere = role_of("everywhere", std::move(everywhere));
  if (standing.has_token())
    more->limits = limits_of(standing.token().scope());
  more->guarded = std::move(guarded);
  more->standing = std::move(standing);
  out.more = std::move(more);
  return out;
}

bool api_caller::may(right wants, const ap::Place& where) const {
  const auto asking = caller_in(*this, where.app());
  const auto place = in_parent_cluster(more->standing, where);
  const auto allows = [&](std::string_view word) {
    return access::may(asking,
                       wants == right::read ? access::action::read
                                            : access::action::write,
                       resource_of(word, place, {}));
  };
  if (wants == right::read)
    return allows(word_for_reading(*more, place));
  return allows(word_of(wants))
         && (wants != right::manage_masters
             || allows(word_of(right::app_admin)));
}

std::vector<std::string> api_caller::own_apps() const {
  std::vector<std::string> out;
  for (auto one = more->held.begin(); one != more->held.end();
       one = more->held.upper_bound(one->first))
    if (more->limits.empty() || may(right::read, place_of({}, one->first)))
      out.push_back(one->first);
  return out;
}

bool is_active(const acc::UserToken& token, std::uint64_t now_ms) {
  return token.revoked_ms() == 0 && token.expires_ms() > now_ms;
}

} // namespace muster::apollo
