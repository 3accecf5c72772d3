#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "actors/core/model/apollo/work.hpp"

/// Creates Apollo's applications, clusters, namespaces and namespace
/// definitions (AppNamespaces).
///
/// Each function checks names and sizes, rejects duplicates with Apollo's error
/// text, assigns the ID and returns the stored row. Stamps in `desired` are
/// kept; without any, the row is attributed to the change's author.
namespace muster::model::apollo {

using env_list = std::span<const std::string>;

/// Also creates the definition `application` and adds the application to each
/// of `envs`.
result<ap::App> make_app(work& on, ap::App desired, env_list envs);

/// Also creates a namespace for each of the application's definitions. Creating
/// the cluster `default` adds the application to that environment; other
/// clusters require it.
result<ap::Cluster> make_cluster(work& on, ap::Cluster desired);

/// `desired.name` is the full name, with prefix and suffix. Also creates the
/// namespace in each of the application's clusters in `envs` that lacks it.
result<ap::Definition> make_definition(work& on, ap::Definition desired,
                                       env_list envs);

/// The name must be one of the application's definitions, or a public one to
/// associate with.
result<ap::Namespace> make_namespace(work& on, const ap::Place& place);

/// Returns the application's own definition of that name, else the public one.
std::optional<ap::Definition> definition_for(const state_reader& state,
                                             std::string_view app,
                                             std::string_view name);

} // namespace muster::model::apollo
