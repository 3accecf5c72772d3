#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "actors/api/clients.hpp"
#include "protocols/frontend/routing/route.hpp"

/// The routes of `musterctl database`, which manages the SQL mirror: the
/// external database that Muster copies its data to. A POST starts work under
/// an ID that the caller chooses, and a GET polls it.
namespace muster::admin {

/// The operations of a node's SQL mirror.
namespace database_operation {
inline constexpr std::string_view progress = "progress";
inline constexpr std::string_view claim = "claim";
inline constexpr std::string_view repair_none = "none";
inline constexpr std::string_view repair_safe = "safe";
inline constexpr std::string_view repair_all = "all";
} // namespace database_operation

/// Starts an operation, and returns this node's progress as a JSON object. Any
/// thread; never blocks. It is empty if the node has no mirror.
using database_control =
    std::function<std::string(std::string_view operation, std::string_view id)>;

common::product database_product(database_control own);

inline constexpr std::string_view database_topic = "database";
/// Serves the requests that other members pass on.
api::question_handler database_question_handler(database_control own);

} // namespace muster::admin
