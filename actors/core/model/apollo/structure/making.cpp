#include "actors/core/model/apollo/making.hpp"

#include <initializer_list>
#include <utility>

#include "actors/core/model/apollo/settings.hpp"
#include "actors/core/model/apollo/structure/rows.hpp"

namespace muster::model::apollo {

namespace {

constexpr std::size_t text_bytes_max = 2'000;

std::unexpected<error> refuse_name(const char* kind, const std::string& name) {
  constexpr std::size_t length_max = 128;
  return refuse(std::string("invalid ") + kind + " format:"
                + (name.size() > length_max
                       ? "at most 128 characters are allowed"
                       : "Only digits, alphabets and symbol - _ . (except "
                         "single .) are allowed"));
}

result<void> check_size(const char* member, const std::string& text) {
  if (text.size() > text_bytes_max)
    return refuse(std::string(member) + " is longer than "
                  + std::to_string(text_bytes_max) + " bytes");
  return {};
}

template <class Row>
void baptise(work& on, Row& row, std::string_view kind) {
  row.set_id(on.allocate_id(kind));
  if (!row.has_stamps())
    on.stamp(*row.mutable_stamps());
}

ap::Namespace add_namespace(work& on, const ap::Cluster& in,
                            const ap::Definition& kind) {
  ap::Namespace row;
  *row.mutable_place() = structure::with_name(in.place(), kind.name());
  baptise(on, row, "namespace");
  put(on, row);
  return row;
}

void add_definition(work& on, ap::Definition& row) {
  row.set_format(std::string(format_of(row.name())));
  baptise(on, row, "definition");
  definitions::put(on.state, definition_key(row.app(), row.name()), row);
}

/// `list` is comma-separated and may contain whitespace.
bool is_in_list(std::string_view word, std::string list) {
  std::erase_if(list, [](unsigned char c) { return c <= ' '; });
  return ("," + lower(list) + ",").contains("," + lower(word) + ",");
}

std::int64_t namespaces_in(const state_reader& state,
                           const ap::Place& cluster) {
  std::int64_t count = 0;
  scan_prefix(state, namespaces::id, key_of(cluster),
              [&](std::string_view, std::string_view) { return ++count > 0; });
  return count;
}

result<void> check_room(const state_reader& state, const ap::Place& cluster) {
  const auto chosen = settings_of(state, cluster.env());
  if (!flag_in(chosen, "namespace.num.limit.enabled")
      || is_in_list(cluster.app(),
                    text_in(chosen, "namespace.num.limit.white")))
    return {};
  const auto most = number_in(chosen, "namespace.num.limit", 200);
  const auto count = namespaces_in(state, cluster);
  if (count < most)
    return {};
  return refuse("namespace[appId = " + cluster.app() + ", cluster= "
                + cluster.cluster() + "] nowCount= " + std::to_string(count)
                + ", maxCount =" + std::to_string(most)
                + " (namespace.num.limit of " + cluster.env() + ")");
}

result<void> check_unique(const state_reader& state,
                          const ap::Definition& wanted) {
  const auto& name = wanted.name();
  if (!wanted.is_public()
      && definitions::get(state, definition_key(wanted.app(), name)))
    return refuse("Private AppNamespace " + name + " already exists!");
  if (const auto other = public_definition(state, name))
    return refuse("AppNamespace " + name
                  + " already exists as public namespace in appId: "
                  + other->app() + "!");
  if (!wanted.is_public())
    return {};
  constexpr std::size_t named_max = 5;
  const auto others = definitions::read_by<definitions_by_name>(
      state, encode("private", lower(name)), {}, named_max);
  if (others.rows.empty())
    return {};
  std::string owners;
  for (const auto& [key, other] : others.rows)
    owners += other.app() + ",";
  return refuse("Public AppNamespace " + name
                + " already exists as private AppNamespace in appId: " + owners
                + " etc. Please select another name!");
}

} // namespace

result<ap::App> structure::app_named(const state_reader& state,
                                     const std::string& app) {
  auto row = apps::get(state, app_key(app));
  if (!row)
    return refuse("app not exists for appId:" + app);
  return std::move(*row);
}

result<ap::Cluster> structure::cluster_at(const state_reader& state,
                                          ap::Place place) {
  place.clear_name();
  auto row = clusters::get(state, key_of(place));
  if (!row)
    return refuse("cluster not exists for clusterName:" + place.cluster());
  return std::move(*row);
}

result<void> structure::check_app(const ap::App& desired) {
  if (!is_name(desired.app()))
    return refuse_name("appId", desired.app());
  for (const auto& [member, text] : {std::pair{"name", &desired.name()},
                                     {"orgId", &desired.org_id()},
                                     {"orgName", &desired.org_name()},
                                     {"ownerName", &desired.owner_name()},
                                     {"ownerEmail", &desired.owner_email()}})
    MUSTER_TRY(check_size(member, *text));
  return {};
}

std::vector<ap::Definition> structure::missing_in(const state_reader& state,
                                                  const ap::Place& cluster) {
  auto kinds = rows_of<definitions>(state, app_key(cluster.app()));
  std::erase_if(kinds, [&](const ap::Definition& kind) {
    return kind.is_public()
           || state.get(namespaces::id,
                        key_of(with_name(cluster, kind.name())));
  });
  return kinds;
}

result<ap::App> make_app(work& on, ap::App desired, env_list envs) {
  MUSTER_TRY(structure::check_app(desired));
  if (on.state.get(apps::id, app_key(desired.app())))
    return refuse("app already exists for appId:" + desired.app());
  baptise(on, desired, "app");
  apps::put(on.state, app_key(desired.app()), desired);

  ap::Definition usual;
  usual.set_app(desired.app());
  usual.set_name(default_namespace);
  usual.set_comment("default app namespace");
  *usual.mutable_stamps() = desired.stamps();
  add_definition(on, usual);

  for (const auto& env : envs) {
    ap::Cluster first;
    *first.mutable_place() = place_of(env, desired.app(), default_cluster);
    *first.mutable_stamps() = desired.stamps();
    MUSTER_TRY(make_cluster(on, std::move(first)));
  }
  return desired;
}

result<ap::Cluster> make_cluster(work& on, ap::Cluster desired) {
  auto& place = *desired.mutable_place();
  if (!is_name(place.cluster()))
    return refuse_name("clusterName", place.cluster());
  MUSTER_TRY(check_size("comment", desired.comment()));
  const auto app = structure::app_named(on.state, place.app());
  MUSTER_TRY(app);
  place.set_app(app->app());
  place.clear_name();
  // A branch occupies a cluster name, but has only a namespace row there.
  if (on.state.get(clusters::id, key_of(place))
      || namespaces_in(on.state, place) > 0)
    return refuse("cluster already exists for clusterName:" + place.cluster());
  if (lower(place.cluster()) == default_cluster)
    place.set_cluster(default_cluster);
  else if (!structure::cluster_at(
               on.state, place_of(place.env(), place.app(), default_cluster)))
    return refuse("app not exists for appId:" + place.app() + " in "
                  + place.env());
  baptise(on, desired, "cluster");
  clusters::put(on.state, key_of(place), desired);
  for (const auto& kind :
       structure::oldest_first<definitions>(on.state, app_key(place.app())))
    add_namespace(on, desired, kind);
  return desired;
}

result<ap::Definition> make_definition(work& on, ap::Definition desired,
                                       env_list envs) {
  if (!is_name(desired.name()))
    return refuse_name("namespace", desired.name());
  MUSTER_TRY(check_size("comment", desired.comment()));
  const auto app = structure::app_named(on.state, desired.app());
  MUSTER_TRY(app);
  desired.set_app(app->app());
  MUSTER_TRY(check_unique(on.state, desired));
  add_definition(on, desired);
  for (const auto& env : envs) {
    for (const auto& cluster :
         rows_of<clusters>(on.state, key_of(place_of(env, desired.app())))) {
      const auto place = structure::with_name(cluster.place(), desired.name());
      if (on.state.get(namespaces::id, key_of(place)))
        continue;
      MUSTER_TRY(check_room(on.state, cluster.place()));
      add_namespace(on, cluster, desired);
    }
  }
  return desired;
}

result<ap::Namespace> make_namespace(work& on, const ap::Place& place) {
  MUSTER_TRY(structure::app_named(on.state, place.app()));
  const auto cluster = structure::cluster_at(on.state, place);
  MUSTER_TRY(cluster);
  const auto kind = definition_for(on.state, place.app(), place.name());
  if (!kind)
    return refuse(structure::no_definition(place));
  if (on.state.get(namespaces::id, key_of(place)))
    return refuse("namespace already exists for namespaceName:" + place.name());
  MUSTER_TRY(check_room(on.state, cluster->place()));
  return add_namespace(on, *cluster, *kind);
}

std::optional<ap::Definition> definition_for(const state_reader& state,
                                             std::string_view app,
                                             std::string_view name) {
  auto own = definitions::get(state, definition_key(app, name));
  return own ? std::move(own) : public_definition(state, name);
}

} // namespace muster::model::apollo
