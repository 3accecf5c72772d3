#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/apollo/work.hpp"

/// Shared lookups of Apollo's applications, clusters and namespace definitions.
namespace muster::model::apollo::structure {

/// Like `rows_of`, but sorted oldest first.
template <class Table>
auto oldest_first(const state_reader& state, std::string_view prefix) {
  auto rows = rows_of<Table>(state, prefix);
  std::ranges::sort(rows, {}, &Table::value_type::id);
  return rows;
}

inline ap::Place with_name(ap::Place cluster, const std::string& name) {
  cluster.set_name(name);
  return cluster;
}

inline std::string no_definition(const ap::Place& place) {
  return "appNamespace not exist for appId:" + place.app()
         + " namespaceName:" + place.name();
}

result<ap::App> app_named(const state_reader& state, const std::string& app);
/// `place` must name a cluster, and may also name a namespace.
result<ap::Cluster> cluster_at(const state_reader& state, ap::Place place);

result<void> check_app(const ap::App& desired);

/// Returns the application's private definitions that have no namespace in that
/// cluster, sorted.
std::vector<ap::Definition> missing_in(const state_reader& state,
                                       const ap::Place& cluster);

} // namespace muster::model::apollo::structure
