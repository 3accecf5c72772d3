#include "actors/core/model/apollo/migration/units.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <set>

#include "actors/core/base/hash.hpp"
#include "actors/core/model/accounts/tables.hpp"
#include "actors/core/model/apollo/access/tables.hpp"
#include "actors/core/model/apollo/making.hpp"
#include "actors/core/model/apollo/nacos/mirror.hpp"
#include "actors/core/model/apollo/settings.hpp"
#include "actors/core/model/apollo/structure.hpp"

namespace muster::model::apollo::migration {

namespace {

template <class... Parts>
std::uint64_t digest(const Parts&... parts) {
  return stable_hash(encode(parts...)) | 1U;
}

std::uint64_t digest_of(const ap::App& row) {
  return digest(row.name(), row.org_id(), row.org_name(), row.owner_name(),
                row.owner_email());
}

std::uint64_t digest_of(const ap::Definition& row) {
  return digest(row.format(), row.comment(), std::uint64_t{row.is_public()});
}

std::uint64_t digest_of(const ap::Cluster& row) {
  return digest(row.comment());
}

std::uint64_t digest_of(const ap::access::Consumer& row) {
  auto sum = digest(row.name(), row.org_id(), row.org_name(), row.owner_name(),
                    row.owner_email(), row.token(), row.expires_ms(),
                    std::uint64_t{row.rate_limit()});
  for (const auto& role :
       std::set<std::string_view>(row.roles().begin(), row.roles().end()))
    sum = digest(sum, role);
  return sum;
}

template <class Row>
std::uint64_t digest_of(const std::optional<Row>& row) {
  return row ? digest_of(*row) : 0;
}

template <class Rows>
std::uint64_t digest_of_keys(const Rows& rows) {
  std::uint64_t sum = 0;
  for (const auto& row : rows)
    sum = digest(sum, row.secret(), std::uint64_t{row.is_enabled()},
                 std::uint64_t{row.only_observes()});
  return sum;
}

/// Returns "" if the namespace has no row in that table.
std::string first_key(const state_reader& state, table_id table,
                      const ap::Namespace& of) {
  std::string first;
  scan_prefix(state, table, encode(of.id()),
              [&](std::string_view key, std::string_view /*raw*/) {
                first = key;
                return false;
              });
  return first;
}

/// The newest history key covers releases and rules, because each change of
/// them writes history.
std::uint64_t digest_of_namespace(const state_reader& state, ap::Place place) {
  const auto row = namespaces::get(state, key_of(place));
  if (!row)
    return 0;
  auto sum = digest(row->id(), row->release(), row->locked_by(),
                    first_key(state, histories::id, *row),
                    first_key(state, commits::id, *row));
  for (const auto& item : rows_of<items>(state, encode(row->id())))
    sum = digest(sum, item.key(), item.value(), item.comment(),
                 std::uint64_t{item.type()}, std::uint64_t{item.line()});
  if (row->branch().empty())
    return sum;
  place.set_cluster(row->branch());
  return digest(sum, digest_of_namespace(state, std::move(place)));
}

std::string owner_of(const std::string& env, const mg::Setting& setting) {
  return setting.of_portal() ? "" : env;
}

std::string cluster_key(const std::string& env, const ap::Place& place) {
  return key_of(place_of(env, place.app(), place.cluster()));
}

result<void> check_room(const state_reader& state, const std::string& env,
                        const mg::Head& head) {
  auto place = within(env, head.main().place());
  const auto main = namespaces::get(state, key_of(place));
  if (main && main->has_link())
    return refuse("it is linked to a Nacos config in Muster");
  if (main && !main->parent_cluster().empty())
    return refuse("its cluster has the name of a branch");
  if (!head.has_branch())
    return {};
  place.set_cluster(head.branch().place().cluster());
  const bool is_own = main && lower(main->branch()) == lower(place.cluster());
  if (clusters::get(state, cluster_key(env, place))
      || (!is_own && namespaces::get(state, key_of(place))))
    return refuse("the name of its branch is taken");
  return {};
}

/// Drops a role whose target is missing, because it would apply to the next
/// object with that name.
std::optional<roles::role> role_here(const state_reader& state,
                                     const std::string& name) {
  auto role = roles::role_named(name);
  if (role && !callers::is_there(state, role->of))
    role.reset();
  return role;
}

ap::access::Consumer with_roles_here(const state_reader& state,
                                     const ap::access::Consumer& there) {
  auto row = there;
  row.clear_roles();
  for (const auto& name : there.roles())
    if (const auto role = role_here(state, name))
      callers::add_role(row, *role);
  return row;
}

bool is_granted(const state_reader& state, const mg::Grant& grant) {
  const auto role = roles::role_named(grant.role());
  return role
         && std::ranges::any_of(
             callers::bindings_of(state, *role), [&](const std::string& key) {
               return parse_role_binding_key(key).user == grant.user();
             });
}

void store_consumer(work& on, const ap::access::Consumer& there) {
  auto row = with_roles_here(on.state, there);
  const auto was = consumer_named(on.state, row.app());
  row.set_id(was ? was->id() : on.allocate_id("consumer"));
  callers::consumers::put(on.state, app_key(row.app()), row, was);
}

void store_app(work& on, ap::App row) {
  const auto key = app_key(row.app());
  const auto was = apps::get(on.state, key);
  row.set_id(was ? was->id() : on.allocate_id("app"));
  if (was)
    row.set_app(was->app());
  apps::put(on.state, key, row);
}

/// Returns the name as the application's own row spells it.
std::string spelling_of(const state_reader& state, const std::string& app) {
  const auto row = apps::get(state, app_key(app));
  return row ? row->app() : app;
}

void store_definition(work& on, ap::Definition row) {
  const auto key = definition_key(row.app(), row.name());
  const auto was = definitions::get(on.state, key);
  row.set_id(was ? was->id() : on.allocate_id("definition"));
  row.set_app(spelling_of(on.state, row.app()));
  if (was)
    row.set_name(was->name());
  definitions::put(on.state, key, row, was);
}

void store_cluster(work& on, const std::string& env, ap::Cluster row) {
  const auto key = cluster_key(env, row.place());
  const auto was = clusters::get(on.state, key);
  row.set_id(was ? was->id() : on.allocate_id("cluster"));
  *row.mutable_place() =
      was ? was->place()
          : place_of(env, spelling_of(on.state, row.place().app()),
                     row.place().cluster());
  clusters::put(on.state, key, row);
}

void store_keys(work& on, const std::string& env, const mg::Keys& all) {
  const auto place = place_of(env, spelling_of(on.state, all.app()));
  access_keys::erase_prefix(on.state, key_of(place));
  for (auto row : all.keys()) {
    row.set_id(on.allocate_id("access key"));
    *row.mutable_place() = place;
    access_keys::put(on.state, key_of(place) + encode(row.id()), row);
  }
  announce_keys(on, place);
}

void store_setting(work& on, const std::string& env, const mg::Setting& row) {
  auto all = settings_of(on.state, owner_of(env, row));
  (*all.mutable_by_name())[row.name()] = row.is();
  stored_settings::put(on.state, encode(owner_of(env, row)), all);
}

} // namespace

ap::Place within(const std::string& env, ap::Place place) {
  place.set_env(env);
  return place;
}

std::uint64_t digest_there(const state_reader& state, const mg::Unit& unit) {
  switch (unit.what_case()) {
  case mg::Unit::kApp:
    return digest_of(unit.app());
  case mg::Unit::kDefinition:
    return digest_of(unit.definition());
  case mg::Unit::kCluster:
    return digest_of(unit.cluster());
  case mg::Unit::kKeys:
    return digest_of_keys(unit.keys().keys());
  case mg::Unit::kSetting:
    return digest(unit.setting().is().value());
  case mg::Unit::kConsumer:
    return digest_of(with_roles_here(state, unit.consumer()));
  case mg::Unit::kGrant:
    return 1;
  default:
    return unit.head().digest();
  }
}

std::uint64_t digest_here(const state_reader& state, const std::string& env,
                          const mg::Unit& unit) {
  switch (unit.what_case()) {
  case mg::Unit::kApp:
    return digest_of(apps::get(state, app_key(unit.app().app())));
  case mg::Unit::kDefinition:
    return digest_of(
        definitions::get(state, definition_key(unit.definition().app(),
                                               unit.definition().name())));
  case mg::Unit::kCluster:
    return digest_of(
        clusters::get(state, cluster_key(env, unit.cluster().place())));
  case mg::Unit::kKeys:
    return digest_of_keys(
        rows_of<access_keys>(state, key_of(place_of(env, unit.keys().app()))));
  case mg::Unit::kSetting: {
    const auto all = settings_of(state, owner_of(env, unit.setting()));
    const auto& name = unit.setting().name();
    return all.by_name().contains(name) ? digest(text_in(all, name)) : 0;
  }
  case mg::Unit::kConsumer:
    return digest_of(consumer_named(state, unit.consumer().app()));
  case mg::Unit::kGrant:
    return is_granted(state, unit.grant()) ? 1 : 0;
  default:
    return digest_of_namespace(state, within(env, unit.head().main().place()));
  }
}

bool is_blank(const state_reader& state, const std::string& env,
              const mg::Unit& unit) {
  if (!unit.has_head())
    return false;
  const auto row =
      namespaces::get(state, key_of(within(env, unit.head().main().place())));
  return row && row->branch().empty()
         && std::ranges::all_of(
             std::array{items::id, commits::id, releases::id, histories::id},
             [&](table_id table) {
               return first_key(state, table, *row).empty();
             });
}

result<void> check_known(const state_reader& state, const mg::Unit& unit) {
  if (unit.has_grant() && !roles::role_named(unit.grant().role()))
    return refuse("Muster has no such role");
  if (unit.has_grant() && !callers::person_named(state, unit.grant().user()))
    return refuse("Muster has no such user");
  return {};
}

std::string roles_left_out(const state_reader& state, const mg::Unit& unit) {
  std::string out;
  for (const auto& name : unit.consumer().roles())
    if (!role_here(state, name))
      out += (out.empty() ? "without the roles whose target does not exist: "
                          : ", ")
             + name;
  return out;
}

result<void> check_room(const state_reader& state, const std::string& env,
                        const mg::Unit& unit) {
  if (unit.has_consumer()) {
    const auto other = callers::consumer_with(state, unit.consumer().token());
    if (other && lower(other->app()) != lower(unit.consumer().app()))
      return refuse("the consumer " + other->app() + " has that token");
  }
  if (unit.has_head())
    return check_room(state, env, unit.head());
  if (unit.definition().is_public()) {
    const auto other = public_definition(state, unit.definition().name());
    if (other && lower(other->app()) != lower(unit.definition().app()))
      return refuse("the application " + other->app()
                    + " has a public namespace of that name");
  }
  if (unit.has_setting()) {
    const auto all = settings_of(state, owner_of(env, unit.setting()));
    if (all.by_name_size() >= apollo_structure_domain::settings_max
        && !all.by_name().contains(unit.setting().name()))
      return refuse("there are too many settings");
  }
  return {};
}

result<void> check_owners(const state_reader& state, const std::string& env,
                          const mg::Unit& unit) {
  if (unit.has_head()) {
    const auto& place = unit.head().main().place();
    if (!clusters::get(state, cluster_key(env, place)))
      return refuse("its cluster does not exist");
    if (!definition_for(state, place.app(), place.name()))
      return refuse("its app namespace does not exist");
  }
  if (unit.has_grant() && !role_here(state, unit.grant().role()))
    return refuse(
        "the role's application, cluster or namespace does not exist");
  for (const auto* app : {&unit.definition().app(), &unit.keys().app(),
                          &unit.cluster().place().app()})
    if (!app->empty() && !apps::get(state, app_key(*app)))
      return refuse("its application does not exist");
  return {};
}

void store(work& on, const std::string& env, const mg::Unit& unit) {
  if (unit.has_app())
    store_app(on, unit.app());
  if (unit.has_definition())
    store_definition(on, unit.definition());
  if (unit.has_cluster())
    store_cluster(on, env, unit.cluster());
  if (unit.has_keys())
    store_keys(on, env, unit.keys());
  if (unit.has_setting())
    store_setting(on, env, unit.setting());
  if (unit.has_consumer())
    store_consumer(on, unit.consumer());
  if (const auto role = roles::role_named(unit.grant().role()))
    callers::add_binding(on, *role, unit.grant().user());
}

} // namespace muster::model::apollo::migration
