#pragma once

#include <memory>

#include <prometheus/collectable.h>

#include "actors/core/raft/ports.hpp"

namespace muster {

struct settings;
namespace common {
class io_pool;
} // namespace common
namespace runtime {
class node;
} // namespace runtime

/// Keeps the PostgreSQL database at `db.url` up to date on a thread that it
/// owns, and exports the `muster_db_*` metrics. The main thread starts and
/// stops it.
class database_mirror : public prometheus::Collectable {
public:
  virtual void start(common::io_pool& pool) = 0;
  /// Call it before the pool and the node stop. It does not wait for the
  /// database.
  virtual void stop() = 0;
};

/// Call it before the node starts. The node then stays closed until nothing is
/// left to take over. Returns null if no PostgreSQL database is configured.
std::shared_ptr<database_mirror>
make_database_mirror(const settings& chosen, runtime::node& node,
                     raft::log_store& logs, raft::state_store& tables);

} // namespace muster
