#pragma once

#include <stop_token>
#include <string>

#include "actors/node/database/database_mirror.hpp"
#include "storage/sql/mirror_database.hpp"

namespace muster {

namespace common {
class io_pool;
} // namespace common

struct take_over_dependencies {
  runtime::node& node;
  common::io_pool& pool;
  storage::sql::mirror_database& database;
  bool is_first_start; ///< for this data directory
  std::stop_token stop;
};

/// Performs one step of taking over an existing Nacos SQL database. The cluster
/// decides once whether to import its rows. This node imports them unless
/// another one does, and serves clients once that is complete. Progress is in
/// partition 0 and the database, so any node can continue after any failure.
/// Blocks, until `stop` at the latest.
///
/// Returns the cluster's name in the database, or "" to be called again.
result<std::string> settle_take_over(const take_over_dependencies& with);

/// Opens the node of a restored or recovered cluster, whose suspended mirror
/// cannot call `settle_take_over`. It never contacts the database. Returns
/// false if it must be called again.
result<bool> open_if_suspended(const take_over_dependencies& with,
                               raft::state_store& tables);

} // namespace muster
