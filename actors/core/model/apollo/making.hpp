#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "actors/core/model/apollo/work.hpp"

/// How applications, clusters, definitions and namespaces come to be.
///
/// Each function checks names and sizes, refuses what is there already in
/// Apollo's words, draws the id, and gives the row as it is stored. Stamps that
/// `wanted` has are kept; without any the row is the author's.
namespace muster::model::apollo {

using env_list = std::span<const std::string>;

/// With its definition `application`, and entered into each of `envs`.
result<ap::App> make_app(work& on, ap::App wanted, env_list envs);

/// With a namespace for each of the application's definitions. The cluster
/// `default` enters the application into that environment; others need it.
result<ap::Cluster> make_cluster(work& on, ap::Cluster wanted);

/// `wanted.name` is the whole name, with prefix and suffix. Makes its namespace
/// in each cluster of the application in `envs` that lacks it.
result<ap::Definition> make_definition(work& on, ap::Definition wanted,
                                       env_list envs);

/// Of one of the application's definitions, or associated with a public one.
result<ap::Namespace> make_namespace(work& on, const ap::Place& place);

/// The application's own of that name, else the public one.
std::optional<ap::Definition> definition_for(const state_reader& state,
                                             std::string_view app,
                                             std::string_view name);

} // namespace muster::model::apollo
