#pragma once

#include <stop_token>
#include <string>

#include "actors/node/database/database_mirror.hpp"
#include "storage/postgres/mirror_database.hpp"

namespace muster {

struct take_over_parts {
  runtime::node& node;
  common::io_pool& pool;
  storage::postgres::mirror_database& database;
  bool is_first_start; ///< of this data directory
  std::stop_token stop;
};

/// One step towards an open node: has the cluster decide once whether it begins
/// with the database's rows, imports them if no other node does, and opens the
/// node when all are in. All progress is in partition 0 and in the database, so
/// any node can go on after any failure. Blocks, until `stop` at most.
///
/// -> the name by which the database knows the cluster; empty: call again
result<std::string> settle_take_over(const take_over_parts& with);

} // namespace muster
