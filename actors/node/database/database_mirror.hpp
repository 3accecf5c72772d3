#pragma once

#include <memory>

#include <prometheus/collectable.h>

#include "actors/core/raft/ports.hpp"

namespace muster {

struct settings;
namespace frontend {
struct job_context;
} // namespace frontend
namespace runtime {
class node;
} // namespace runtime

/// Keeps the database of `db.url` up to date, in a blocking job, and
/// shows the metrics `muster_db_*`. Started and stopped by main's thread.
class database_mirror : public prometheus::Collectable {
public:
  virtual void start(const frontend::job_context& context) = 0;
  /// Before the pool and the node stop. Does not wait for the database.
  virtual void stop() = 0;
};

/// Call it before the node starts. The node then stays closed until nothing is
/// left to take over. Returns null if no mirror is configured.
std::shared_ptr<database_mirror>
make_database_mirror(const settings& chosen, runtime::node& node,
                     raft::log_store& logs, raft::state_store& tables);

} // namespace muster
