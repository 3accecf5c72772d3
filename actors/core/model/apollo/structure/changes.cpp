#include <algorithm>
#include <set>
#include <utility>

#include "actors/core/model/apollo/followed.hpp"
#include "actors/core/model/apollo/grants.hpp"
#include "actors/core/model/apollo/making.hpp"
#include "actors/core/model/apollo/nacos/mirror.hpp"
#include "actors/core/model/apollo/retention.hpp"
#include "actors/core/model/apollo/settings.hpp"
#include "actors/core/model/apollo/structure.hpp"
#include "actors/core/model/apollo/structure/rows.hpp"

namespace muster::model::apollo::structure {

namespace {

namespace st = ap::structure;
using domain = apollo_structure_domain;

/// Stores the created row in the response.
template <class Row>
result<void> keep(result<Row> made, Row& in) {
  MUSTER_TRY(made);
  in = std::move(*made);
  return {};
}

std::string key_of_key(const ap::AccessKey& row) {
  return key_of(row.place()) + encode(row.id());
}

result<ap::AccessKey> create_key(work& on, ap::AccessKey row) {
  const auto& place = row.place();
  const auto first =
      cluster_at(on.state, place_of(place.env(), place.app(), default_cluster));
  if (!first)
    return refuse("app not exists for appId:" + place.app());
  if (rows_of<access_keys>(on.state, key_of(place)).size() >= domain::keys_max)
    return refuse("AccessKeys count limit exceeded");
  row.mutable_place()->set_app(first->place().app());
  row.set_id(on.allocate_id("access key"));
  on.stamp(*row.mutable_stamps());
  access_keys::put(on.state, key_of_key(row), row);
  return row;
}

bool guards(const ap::AccessKey& row) {
  return row.is_enabled() && !row.only_observes();
}

result<void> switch_key(work& on, const ap::AccessKey& wanted) {
  auto row = access_keys::get(on.state, key_of_key(wanted));
  if (!row)
    return refuse("accessKey not exist.");
  // The Nacos mirror follows notices and omits what an access key protects.
  if (guards(*row) != guards(wanted))
    announce_keys(on, row->place());
  row->set_is_enabled(wanted.is_enabled());
  row->set_only_observes(wanted.only_observes());
  on.stamp(*row->mutable_stamps());
  access_keys::put(on.state, key_of_key(*row), *row);
  return {};
}

result<void> delete_key(work& on, const ap::AccessKey& named) {
  const auto row = access_keys::get(on.state, key_of_key(named));
  if (!row)
    return refuse("accessKey not exist.");
  if (row->is_enabled())
    return refuse("AccessKey should disable first");
  access_keys::erase(on.state, key_of_key(named));
  return {};
}

result<void> enter(work& on, const ap::Place& place,
                   const std::string& secret) {
  ap::Cluster first;
  *first.mutable_place() = place_of(place.env(), place.app(), default_cluster);
  if (cluster_at(on.state, first.place()))
    return refuse("app already exists for appId:" + place.app());
  MUSTER_TRY(make_cluster(on, first));
  if (!flag_in(settings_of(on.state, place.env()),
               "apollo.access-key.auto-provision.enabled"))
    return {};
  ap::AccessKey key;
  *key.mutable_place() = place;
  key.set_secret(secret);
  key.set_is_enabled(true);
  return keep(create_key(on, key), key);
}

result<void> check_described(const ap::App& app, bool is_owner_known) {
  if (app.name().empty())
    return refuse("app name can not be blank");
  if (app.owner_name().empty())
    return refuse("ownerName can not be blank");
  if (!is_owner_known)
    return refuse("Application's owner not exist.");
  return {};
}

result<void> create_app(work& on, const st::NewApp& wanted, env_list envs) {
  const auto& app = wanted.app();
  if (!wanted.may_exist() || !app_named(on.state, app.app())) {
    MUSTER_TRY(make_app(on, app, {}));
    MUSTER_TRY(check_described(app, wanted.is_owner_known()));
    const std::vector<std::string> masters(wanted.masters().begin(),
                                           wanted.masters().end());
    grant_masters(on, app.app(), masters);
    if (!wanted.consumer().empty())
      grant_app_to_consumer(on, app.app(), wanted.consumer());
  }
  auto secret = wanted.secrets().begin();
  for (const auto& env : envs)
    MUSTER_TRY(enter(on, place_of(env, app.app()), *secret++));
  return {};
}

result<void> update_app(work& on, ap::App wanted) {
  const auto was = app_named(on.state, wanted.app());
  MUSTER_TRY(was);
  MUSTER_TRY(check_app(wanted));
  MUSTER_TRY(check_described(wanted, true));
  wanted.set_id(was->id());
  wanted.set_app(was->app());
  // Apollo takes the email from the user record, so callers omit it.
  if (wanted.owner_email().empty() && wanted.owner_name() == was->owner_name())
    wanted.set_owner_email(was->owner_email());
  *wanted.mutable_stamps() = was->stamps();
  on.stamp(*wanted.mutable_stamps());
  apps::put(on.state, app_key(wanted.app()), wanted);
  return {};
}

/// Erases the namespaces below `place`, or only those called `name` if it is
/// given. Returns their names.
std::set<std::string> erase_namespaces(work& on, const ap::Place& place,
                                       std::string_view name = {}) {
  std::set<std::string> names;
  for (const auto& row : rows_of<namespaces>(on.state, key_of(place))) {
    if (row.parent_cluster().empty()
        && (name.empty() || lower(row.place().name()) == lower(name))) {
      erase_namespace(on, row);
      names.insert(row.place().name());
    }
  }
  return names;
}

/// Namespaces that other applications associated with its public definitions
/// are kept.
result<void> delete_app(work& on, const std::string& app) {
  MUSTER_TRY(app_named(on.state, app));
  erase_namespaces(on, place_of({}, app));
  const auto prefix = app_key(app);
  clusters::erase_prefix(on.state, prefix);
  definitions::erase_prefix(on.state, prefix);
  access_keys::erase_prefix(on.state, prefix);
  apps::erase(on.state, prefix);
  forget_app_roles(on, app);
  return {};
}

result<ap::Cluster> create_cluster(work& on, ap::Cluster wanted) {
  on.stamp(*wanted.mutable_stamps());
  // Apollo's response does not have this field.
  wanted.mutable_stamps()->clear_modified_by();
  return make_cluster(on, std::move(wanted));
}

result<void> delete_cluster(work& on, const ap::Place& place) {
  const auto row = cluster_at(on.state, place);
  if (!row)
    return fail(errc::not_found, "cluster not found for appId:" + place.app()
                                     + " clusterName:" + place.cluster());
  if (row->place().cluster() == default_cluster)
    return refuse("can not delete default cluster!");
  const auto names = erase_namespaces(on, row->place());
  clusters::erase(on.state, key_of(row->place()));
  forget_cluster_roles(on, row->place());
  for (const auto& name : names)
    forget_namespace_roles(on, place.app(), name);
  return {};
}

result<ap::Definition>
create_definition(work& on, const st::NewDefinition& wanted, env_list envs) {
  auto row = wanted.definition();
  const bool is_open = row.is_public()
                       || flag_in(settings_of(on.state, {}),
                                  "admin.createPrivateNamespace.switch", true);
  if (!is_open && wanted.may_be_barred())
    return fail(errc::permission_denied,
                "Access is denied: with admin.createPrivateNamespace.switch "
                "off, only super administrators create private namespaces");
  const auto app = app_named(on.state, row.app());
  MUSTER_TRY(app);
  if (row.is_public() && wanted.takes_prefix()) {
    if (!is_name(app->org_id()))
      return refuse("the application's orgId '" + app->org_id()
                    + "' is not a valid namespace prefix; set "
                      "appendNamespacePrefix to false");
    row.set_name(app->org_id() + "." + row.name());
  }
  if (row.format() != "properties")
    row.set_name(row.name() + "." + row.format());
  auto made = make_definition(on, std::move(row), envs);
  if (made && is_open)
    grant_namespace(on, made->app(), made->name(), on.by.user());
  return made;
}

result<void> delete_definition(work& on, const ap::Place& place) {
  const auto key = definition_key(place.app(), place.name());
  if (!definitions::get(on.state, key))
    return refuse(no_definition(place));
  erase_namespaces(on, place_of({}, place.app()), place.name());
  definitions::erase(on.state, key);
  forget_namespace_roles(on, place.app(), place.name());
  return {};
}

/// `make_namespace` writes nothing when it fails, so the others can be kept.
void create_namespaces(work& on, const st::Places& wanted, st::Changed& out) {
  for (const auto& place : wanted.places()) {
    if (const auto made = make_namespace(on, place)) {
      grant_namespace(on, made->place().app(), made->place().name(),
                      on.by.user());
    } else {
      auto& failure = *out.add_failures();
      *failure.mutable_place() = place;
      failure.set_cause(made.error().message);
    }
  }
}

result<void> create_missing(work& on, const ap::Place& place) {
  MUSTER_TRY(cluster_at(on.state, place));
  for (const auto& kind : missing_in(on.state, place))
    MUSTER_TRY(make_namespace(on, with_name(place, kind.name())));
  return {};
}

result<void> delete_namespace(work& on, const ap::Place& place) {
  const auto row = namespace_at(on.state, place);
  MUSTER_TRY(row);
  if (!row->parent_cluster().empty())
    return refuse(place.cluster()
                  + " is a gray branch; delete it through the branches route");
  erase_namespace(on, *row);
  forget_namespace_roles(on, place.app(), place.name());
  return {};
}

result<ap::Settings::One> put_setting(work& on, const st::Setting& wanted) {
  auto all = settings_of(on.state, wanted.env());
  auto& one = (*all.mutable_by_name())[wanted.name()];
  if (all.by_name_size() > domain::settings_max)
    return refuse("too many settings");
  one.set_value(wanted.value());
  one.set_comment(wanted.comment());
  on.stamp(*one.mutable_stamps());
  stored_settings::put(on.state, encode(wanted.env()), all);
  return one;
}

result<void> delete_setting(work& on, const st::Setting& named) {
  auto all = settings_of(on.state, named.env());
  if (all.mutable_by_name()->erase(named.name()) == 0)
    return fail(errc::not_found,
                "server config not found for key:" + named.name());
  stored_settings::put(on.state, encode(named.env()), all);
  return {};
}

result<void> perform(work& on, const st::Change& asked, st::Changed& out) {
  const std::vector<std::string> envs(asked.envs().begin(), asked.envs().end());
  switch (asked.what_case()) {
  case st::Change::kCreateApp:
    return create_app(on, asked.create_app(), envs);
  case st::Change::kUpdateApp:
    return update_app(on, asked.update_app());
  case st::Change::kDeleteApp:
    return delete_app(on, asked.delete_app().app());
  case st::Change::kCreateCluster:
    return keep(create_cluster(on, asked.create_cluster()),
                *out.mutable_cluster());
  case st::Change::kDeleteCluster:
    return delete_cluster(on, asked.delete_cluster());
  case st::Change::kCreateDefinition:
    return keep(create_definition(on, asked.create_definition(), envs),
                *out.mutable_definition());
  case st::Change::kDeleteDefinition:
    return delete_definition(on, asked.delete_definition());
  case st::Change::kCreateNamespaces:
    create_namespaces(on, asked.create_namespaces(), out);
    return {};
  case st::Change::kCreateMissing:
    return create_missing(on, asked.create_missing());
  case st::Change::kDeleteNamespace:
    return delete_namespace(on, asked.delete_namespace());
  case st::Change::kCreateKey:
    return keep(create_key(on, asked.create_key()), *out.mutable_key());
  case st::Change::kSwitchKey:
    return switch_key(on, asked.switch_key());
  case st::Change::kDeleteKey:
    return delete_key(on, asked.delete_key());
  case st::Change::kPutSetting:
    return keep(put_setting(on, asked.put_setting()), *out.mutable_setting());
  case st::Change::kDeleteSetting:
    return delete_setting(on, asked.delete_setting());
  case st::Change::WHAT_NOT_SET:
    break;
  }
  return refuse("the request specifies no operation");
}

result<void> holds(bool condition, const char* otherwise) {
  if (!condition)
    return refuse(otherwise);
  return {};
}

/// An omitted part would widen the key to everything under the parent.
bool has_parts(const ap::Place& place, bool cluster, bool name) {
  return !place.env().empty() && !place.app().empty()
         && place.cluster().empty() != cluster && place.name().empty() != name;
}

result<void> check_parts(const st::Change& asked) {
  constexpr const char* lacking =
      "request payload should not be contain empty.";
  const auto& app = asked.create_app();
  const auto& places = asked.create_namespaces().places();
  const auto& setting = asked.put_setting();
  switch (asked.what_case()) {
  case st::Change::kCreateApp:
    return holds(app.masters_size() <= domain::list_max
                     && app.secrets_size() == asked.envs_size()
                     && std::ranges::all_of(app.secrets(), is_name),
                 "an application can be created with at most 1000 admins");
  case st::Change::kCreateCluster:
    return holds(has_parts(asked.create_cluster().place(), true, false),
                 lacking);
  case st::Change::kCreateNamespaces:
    if (places.size() > domain::list_max)
      return refuse("at most 1000 namespaces can be created at once");
    return holds(std::ranges::all_of(places,
                                     [](const ap::Place& one) {
                                       return has_parts(one, true, true);
                                     }),
                 lacking);
  case st::Change::kCreateKey:
    return holds(has_parts(asked.create_key().place(), false, false)
                     && is_name(asked.create_key().secret()),
                 lacking);
  case st::Change::kPutSetting:
    return holds(is_name(setting.name())
                     && setting.value().size() + setting.comment().size()
                            <= domain::setting_bytes_max,
                 "value and comment of a setting may have 64 KiB together");
  default:
    return holds(asked.what_case() != st::Change::WHAT_NOT_SET,
                 "the request specifies no operation");
  }
}

} // namespace

} // namespace muster::model::apollo::structure

namespace muster::model {

std::uint32_t apollo_structure_domain::command_set_of(const change& update) {
  // Older versions would store this setting, and then ignore it.
  const bool limits_commits = update.put_setting().name().starts_with(
      apollo::retention::commit_setting);
  return limits_commits ? apollo::retention::index_command_set : command_set;
}

result<void> apollo_structure_domain::check(const change& update) {
  constexpr std::size_t bytes_max = std::size_t{1} << 20U;
  if (update.ByteSizeLong() > bytes_max)
    return apollo::refuse("the request is larger than 1 MiB");
  if (update.envs_size() > list_max
      || std::ranges::any_of(update.envs(), &std::string::empty))
    return apollo::refuse("the list of environments is not valid");
  return apollo::structure::check_parts(update);
}

applied apollo_structure_domain::apply(const apply_step& step,
                                       const change& update) {
  changed out;
  const auto run = [&](const apply_step& draft) {
    return apollo::apply_whole(draft, update.by(), out, [&](apollo::work& on) {
      if (auto valid = check(update); !valid)
        return valid;
      return apollo::structure::perform(on, update, out);
    });
  };
  return apollo::unless_followed(step, update.by(), run);
}

} // namespace muster::model
