#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "actors/core/model/apollo/instances.hpp"
#include "actors/core/model/apollo/making.hpp"
#include "actors/core/model/apollo/settings.hpp"
#include "actors/core/model/apollo/structure.hpp"
#include "actors/core/model/apollo/structure/rows.hpp"
#include "actors/core/model/rows.hpp"

namespace muster::model::apollo::structure {

namespace {

namespace st = ap::structure;
using line = st::Shown::Line;

template <class Row>
void add_all(std::vector<Row> rows,
             google::protobuf::RepeatedPtrField<Row>& to) {
  for (auto& row : rows)
    to.Add(std::move(row));
}

bool is_on_page(const st::Read& what, std::uint64_t position) {
  return what.size() != 0 && position / what.size() == what.page();
}

bool is_in(const st::Read& what, const std::string& env) {
  return std::ranges::find(what.envs(), env) != what.envs().end();
}

void find_apps(const state_reader& state, const st::Read& what,
               st::Found& out) {
  if (what.names().empty())
    return add_all(oldest_first<apps>(state, {}), *out.mutable_apps());
  std::set<std::string> keys;
  for (const auto& name : what.names())
    keys.insert(app_key(name));
  for (const auto& key : keys)
    if (auto row = apps::get(state, key))
      *out.add_apps() = std::move(*row);
}

void search(const state_reader& state, const st::Read& what, st::Found& out) {
  const auto part = lower(what.text());
  std::uint64_t total = 0;
  for (auto& row : oldest_first<apps>(state, {}))
    if ((lower(row.app()).contains(part) || lower(row.name()).contains(part))
        && is_on_page(what, total++))
      *out.add_apps() = std::move(row);
  if (total == 0 && !part.empty()
      && flag_in(settings_of(state, {}), "searchByItem.switch", true)) {
    for (auto& row : rows_of<namespaces>(state, {}))
      if (is_in(what, row.place().env())
          && state.get(items::id, encode(row.id(), what.text()))
          && is_on_page(what, total++))
        *out.add_shown()->mutable_row() = std::move(row);
  }
  out.set_total(total);
}

result<void> find_clusters(const state_reader& state, const ap::Place& place,
                           st::Found& out) {
  add_all(oldest_first<clusters>(state, key_of(place)),
          *out.mutable_clusters());
  if (out.clusters().empty() && !place.cluster().empty())
    return fail(errc::not_found, "cluster not found for appId:" + place.app()
                                     + " clusterName:" + place.cluster());
  return {};
}

result<void> find_definitions(const state_reader& state, const ap::Place& place,
                              st::Found& out) {
  auto& rows = *out.mutable_definitions();
  if (!place.name().empty()) {
    auto row =
        definitions::get(state, definition_key(place.app(), place.name()));
    if (!row)
      return refuse(no_definition(place));
    rows.Add(std::move(*row));
  } else if (!place.app().empty()) {
    add_all(oldest_first<definitions>(state, app_key(place.app())), rows);
  } else {
    for (const auto& key :
         values_below(state, definitions_by_name::id, encode("public")))
      if (auto row = definitions::get(state, key))
        rows.Add(std::move(*row));
  }
  return {};
}

/// For a branch, returns only its own values, not the inherited ones.
std::map<std::string, std::string> released_in(const state_reader& state,
                                               const ap::Namespace& row) {
  std::map<std::string, std::string> values;
  const auto release = current_release(state, row);
  if (!release)
    return values;
  const std::set<std::string> own(release->branch_keys().begin(),
                                  release->branch_keys().end());
  for (const auto& one : release->values())
    if (row.parent_cluster().empty() || own.contains(one.key()))
      values.emplace(one.key(), one.value());
  return values;
}

/// Marks items that differ from the current release, and adds the deleted ones.
void compare(const state_reader& state, st::Shown& shown) {
  auto released = released_in(state, shown.row());
  for (auto& one : *shown.mutable_lines()) {
    if (one.item().key().empty())
      continue;
    auto was = released.extract(one.item().key());
    if (was.empty()) {
      one.set_state(line::ADDED);
    } else if (was.mapped() != one.item().value()) {
      one.set_state(line::MODIFIED);
      one.set_released(std::move(was.mapped()));
    }
  }
  for (const auto& [key, value] : released) {
    auto& gone = *shown.add_lines();
    gone.set_state(line::DELETED);
    gone.set_released(value);
    gone.mutable_item()->set_key(key);
    gone.mutable_item()->set_value(value);
  }
}

st::Shown show(const state_reader& state, const ap::Namespace& row,
               bool with_items, bool with_changes) {
  st::Shown out;
  *out.mutable_row() = row;
  if (auto kind = definition_for(state, row.place().app(), row.place().name()))
    *out.mutable_definition() = std::move(*kind);
  if (!with_items)
    return out;
  for (auto& item : items_of(state, row.id()))
    *out.add_lines()->mutable_item() = std::move(item);
  if (with_changes)
    compare(state, out);
  return out;
}

result<void> find_namespaces(const state_reader& state, const st::Read& what,
                             st::Found& out) {
  const auto rows = oldest_first<namespaces>(state, key_of(what.place()));
  if (rows.empty() && what.place().name().empty())
    return refuse("namespace not exist.");
  if (rows.empty())
    return fail(errc::not_found,
                "namespace not found for " + in_words(what.place()));
  std::size_t bytes = 0;
  for (const auto& row : rows) {
    auto& shown = *out.add_shown();
    shown = show(state, row, what.with_items(), what.with_changes());
    bytes += shown.ByteSizeLong();
    if (bytes > apollo_structure_domain::shown_bytes_max)
      return refuse("the items of this cluster exceed 32 MiB; use "
                    "fillItemDetail=false and then request each namespace");
  }
  return {};
}

/// Finds the owner's namespace in the cluster of the same name, unless only the
/// one in the default cluster has a release.
result<void> find_public_one(const state_reader& state, const st::Read& what,
                             st::Found& out) {
  auto place = what.place();
  const auto kind = public_definition(state, place.name());
  if (!kind)
    return refuse("namespace not exist for " + in_words(place));
  place.set_app(kind->app());
  auto row = namespace_at(state, place);
  if (!row || row->release() == 0) {
    place.set_cluster(default_cluster);
    auto usual = namespace_at(state, place);
    if (!row || (usual && usual->release() != 0))
      row = std::move(usual);
  }
  MUSTER_TRY(row);
  *out.add_shown() = show(state, *row, true, what.with_changes());
  return {};
}

/// Visits the main namespaces with that name in that environment, while `visit`
/// returns true.
template <class Visit>
void visit_namesakes(const state_reader& state, const ap::Place& of,
                     Visit visit) {
  scan_prefix(state, namespace_index::id, encode("name", lower(of.name())),
              [&](std::string_view, std::string_view key) {
                const auto row = namespaces::get(state, key);
                return !row || row->place().env() != of.env()
                       || !row->parent_cluster().empty() || visit(*row);
              });
}

result<void> find_namesakes(const state_reader& state, const st::Read& what,
                            st::Found& out) {
  const auto& name = what.place().name();
  if (!public_definition(state, name))
    return refuse("Public appNamespace not exists. NamespaceName = " + name);
  std::uint64_t seen = 0;
  const auto end = (std::uint64_t{what.page()} + 1) * what.size();
  visit_namesakes(state, what.place(), [&](const ap::Namespace& row) {
    if (is_on_page(what, seen))
      *out.add_shown() = show(state, row, false, false);
    return ++seen < end;
  });
  return {};
}

result<void> find_unreleased(const state_reader& state, const st::Read& what,
                             st::Found& out) {
  const auto& app = what.place().app();
  MUSTER_TRY(app_named(state, app));
  const auto differs = [&](const ap::Namespace& row) {
    const auto shown = show(state, row, true, true);
    return std::ranges::any_of(shown.lines(), [](const line& one) {
      return one.state() != line::SAME;
    });
  };
  for (const auto& env : what.envs()) {
    for (const auto& cluster :
         oldest_first<clusters>(state, key_of(place_of(env, app)))) {
      auto& status = *out.add_statuses();
      *status.mutable_place() = cluster.place();
      status.set_has_unreleased(std::ranges::any_of(
          rows_of<namespaces>(state, key_of(cluster.place())), differs));
    }
  }
  return {};
}

st::Found::Usage usage_at(const state_reader& state, ap::Place place) {
  st::Found::Usage out;
  *out.mutable_place() = place;
  out.set_instances(count_instances(state, place));
  if (const auto row = namespace_at(state, place);
      row && !row->branch().empty()) {
    place.set_cluster(row->branch());
    out.set_branch_instances(count_instances(state, place));
  }
  return out;
}

/// Lists only the clusters in which the namespace is used.
void find_usages(const state_reader& state, const st::Read& what,
                 st::Found& out) {
  const auto& app = what.place().app();
  const auto& name = what.place().name();
  const auto kind = definitions::get(state, definition_key(app, name));
  for (const auto& env : what.envs()) {
    std::uint64_t associated = 0;
    if (kind && kind->is_public())
      visit_namesakes(
          state, place_of(env, {}, {}, name), [&](const ap::Namespace& row) {
            associated += row.place().app() != kind->app() ? 1U : 0U;
            return true;
          });
    for (const auto& cluster :
         oldest_first<clusters>(state, key_of(place_of(env, app)))) {
      auto usage = usage_at(state, with_name(cluster.place(), name));
      usage.set_associated(associated);
      if (associated + usage.instances() + usage.branch_instances() > 0)
        *out.add_usages() = std::move(usage);
    }
  }
}

/// An empty place selects the keys of all applications.
void find_keys(const state_reader& state, const ap::Place& place,
               st::Found& out) {
  const bool is_all = place.app().empty() && place.env().empty();
  add_all(rows_of<access_keys>(state, is_all ? std::string() : key_of(place)),
          *out.mutable_keys());
}

result<void> find(const state_reader& state, const st::Read& what,
                  st::Found& out) {
  const auto& place = what.place();
  switch (what.kind()) {
  case st::Read::APPS:
    find_apps(state, what, out);
    return {};
  case st::Read::SEARCH:
    search(state, what, out);
    return {};
  case st::Read::CLUSTERS:
    return find_clusters(state, place, out);
  case st::Read::DEFINITIONS:
    return find_definitions(state, place, out);
  case st::Read::NAMESPACES:
    return find_namespaces(state, what, out);
  case st::Read::PUBLIC_ONE:
    return find_public_one(state, what, out);
  case st::Read::NAMESAKES:
    return find_namesakes(state, what, out);
  case st::Read::UNRELEASED:
    return find_unreleased(state, what, out);
  case st::Read::USAGE:
    if (place.cluster().empty())
      find_usages(state, what, out);
    else
      *out.add_usages() = usage_at(state, place);
    return {};
  case st::Read::MISSING:
    MUSTER_TRY(cluster_at(state, place));
    add_all(missing_in(state, place), *out.mutable_definitions());
    return {};
  case st::Read::KEYS:
    find_keys(state, place, out);
    return {};
  case st::Read::SETTINGS:
    *out.mutable_settings() = settings_of(state, place.env());
    return {};
  default:
    return refuse("this node does not support the query; upgrade it");
  }
}

} // namespace

} // namespace muster::model::apollo::structure

namespace muster::model {

void apollo_structure_domain::query(const state_reader& state,
                                    const read& request, found& output) {
  if (const auto done = apollo::structure::find(state, request, output);
      !done) {
    output.Clear();
    output.set_refusal(done.error().message);
    output.set_is_not_found(done.error().code == errc::not_found);
  }
}

} // namespace muster::model
