#include "actors/core/model/apollo/grants.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <ranges>
#include <utility>

#include "actors/core/model/accounts/tables.hpp"
#include "actors/core/model/apollo/access/tables.hpp"
#include "actors/core/model/rows.hpp"

namespace muster::model::apollo {

namespace roles {

namespace {

constexpr std::array<std::string_view, 8> words{"Master",
                                                "ManageAppMaster",
                                                "ModifyNamespace",
                                                "ReleaseNamespace",
                                                "ModifyNamespacesInCluster",
                                                "ReleaseNamespacesInCluster",
                                                "CreateApplication",
                                                "ManageUsers"};

} // namespace

std::optional<kind> kind_named(std::string_view word) {
  const auto wanted = lower(word);
  for (std::size_t n = 0; n < words.size(); ++n)
    if (words[n].size() == wanted.size() && lower(words[n]) == wanted)
      return static_cast<kind>(n);
  return std::nullopt;
}

std::string_view word_of(kind kind) {
  return words.at(static_cast<std::size_t>(kind));
}

std::optional<role> role_named(std::string_view name) {
  std::vector<std::string> parts;
  for (const auto one : std::views::split(name, '+'))
    parts.push_back(lower({one.begin(), one.end()}));
  const auto count = parts.size();
  const auto is = count == 0 ? std::nullopt : kind_named(parts[0]);
  if (!is || !std::ranges::all_of(parts, is_name))
    return std::nullopt;
  if (*is >= kind::create_app) {
    if (count == 1 || (count == 2 && parts[1] == "systemrole"))
      return role{*is, {}};
  } else if (*is >= kind::modify_cluster) {
    if (count == 4)
      return role{*is, place_of(env_named(parts[2]), parts[1], parts[3])};
  } else if (*is >= kind::modify) {
    if (count == 3 || count == 4)
      return role{*is, place_of(count == 4 ? env_named(parts[3]) : "", parts[1],
                                {}, parts[2])};
  } else if (count == 2) {
    return role{*is, place_of({}, parts[1])};
  }
  return std::nullopt;
}

std::string name_of(const role& role) {
  std::string out(word_of(role.is));
  if (role.is >= kind::create_app)
    return out;
  out += "+" + lower(role.of.app());
  if (role.is >= kind::modify_cluster)
    out += "+" + role.of.env() + "+" + lower(role.of.cluster());
  else if (role.is >= kind::modify)
    out += "+" + lower(role.of.name())
           + (role.of.env().empty() ? "" : "+" + role.of.env());
  return out;
}

} // namespace roles

namespace {

using roles::kind;
using role_test = std::function<bool(const roles::role&)>;

/// Returns the spellings of a role name prefix that occur in bindings.
/// Administrators and directories assign roles in any letter case. This takes
/// two lookups per letter, regardless of the number of bindings.
std::vector<std::string> spellings_of(const state_reader& state,
                                      std::string_view text) {
  std::vector<std::string> fronts{std::string(roles::front)};
  for (std::size_t at = 0; at < text.size() && !fronts.empty(); ++at) {
    const auto small = lower(text.substr(at, 1));
    const auto big = upper(small);
    std::vector<std::string> longer;
    for (const auto& one : fronts) {
      if (has_rows(state, table_id::role_binding, one + small))
        longer.push_back(one + small);
      if (big != small && has_rows(state, table_id::role_binding, one + big))
        longer.push_back(one + big);
    }
    fronts = std::move(longer);
  }
  return fronts;
}

/// Returns the keys of the matching bindings of that kind in that application.
std::vector<std::string> bindings_where(const state_reader& state, kind is,
                                        std::string_view app,
                                        const role_test& fits) {
  std::string text(roles::word_of(is));
  if (!app.empty()) // in a key, a NUL byte ends the role name
    text.append("+").append(app).push_back(is >= kind::modify ? '+' : '\0');
  std::vector<std::string> keys;
  for (const auto& spelled : spellings_of(state, text))
    for (auto& key : keys_below(state, table_id::role_binding, spelled)) {
      const auto one = roles::role_named(
          parse_role_binding_key(key).role.substr(roles::front.size()));
      if (one && one->is == is && fits(*one))
        keys.push_back(std::move(key));
    }
  return keys;
}

void forget_roles(work& on, std::string_view app, const role_test& fits) {
  for (const auto is :
       {kind::master, kind::manage_masters, kind::modify, kind::release,
        kind::modify_cluster, kind::release_cluster})
    for (const auto& key : bindings_where(on.state, is, app, fits))
      role_binding_table::erase(on.state, key);
  const auto wanted = lower(app);
  for (auto& row : rows_of<callers::consumers>(on.state, {})) {
    auto& held = *row.mutable_roles();
    const auto behind =
        std::remove_if(held.begin(), held.end(), [&](const std::string& name) {
          const auto one = roles::role_named(name);
          return one && one->of.app() == wanted && fits(*one);
        });
    if (behind == held.end())
      continue;
    held.erase(behind, held.end());
    callers::consumers::put(on.state, app_key(row.app()), row);
  }
}

} // namespace

namespace callers {

bool is_there(const state_reader& state, const ap::Place& place) {
  if (place.app().empty())
    return true;
  if (!place.cluster().empty())
    return state
        .get(clusters::id,
             key_of(place_of(place.env(), place.app(), place.cluster())))
        .has_value();
  if (place.name().empty())
    return state.get(apps::id, app_key(place.app())).has_value();
  return state.get(definitions::id, definition_key(place.app(), place.name()))
         || has_rows(state, namespace_index::id,
                     encode("name", lower(place.name()))
                         + app_key(place.app()));
}

std::vector<std::string> bindings_of(const state_reader& state,
                                     const roles::role& desired) {
  const auto name = roles::name_of(desired);
  return bindings_where(
      state, desired.is, desired.of.app(),
      [&](const roles::role& one) { return roles::name_of(one) == name; });
}

void add_binding(work& on, const roles::role& granted, std::string_view user) {
  if (on.state.get(table_id::user, encode(user)))
    role_binding_table::put(
        on.state,
        encode(std::string(roles::front) + roles::name_of(granted), user), {});
}

void add_role(acc::Consumer& to, const roles::role& granted) {
  auto name = roles::name_of(granted);
  if (std::ranges::find(to.roles(), name) == to.roles().end())
    to.add_roles(std::move(name));
}

} // namespace callers

void grant_masters(work& on, std::string_view app,
                   std::span<const std::string> users) {
  for (const auto& user : users)
    callers::add_binding(on, {kind::master, place_of({}, app)}, user);
  if (const auto row = apps::get(on.state, app_key(app)))
    grant_namespace(on, app, default_namespace, row->owner_name());
}

void grant_app_to_consumer(work& on, std::string_view app,
                           std::string_view consumer) {
  auto row = callers::consumers::get(on.state, app_key(consumer));
  if (!row)
    return;
  callers::add_role(*row, {kind::master, place_of({}, app)});
  callers::consumers::put(on.state, app_key(consumer), *row);
}

void grant_namespace(work& on, std::string_view app, std::string_view name,
                     std::string_view user) {
  for (const auto is : {kind::modify, kind::release})
    callers::add_binding(on, {is, place_of({}, app, {}, name)}, user);
}

void forget_app_roles(work& on, std::string_view app) {
  forget_roles(on, app, [](const roles::role&) { return true; });
}

void forget_namespace_roles(work& on, std::string_view app,
                            std::string_view name) {
  if (!callers::is_there(on.state, place_of({}, app, {}, name)))
    forget_roles(on, app, [gone = lower(name)](const roles::role& one) {
      return one.of.name() == gone;
    });
}

void forget_cluster_roles(work& on, const ap::Place& cluster) {
  forget_roles(on, cluster.app(), [&](const roles::role& one) {
    return one.of.env() == cluster.env()
           && one.of.cluster() == lower(cluster.cluster());
  });
}

} // namespace muster::model::apollo
