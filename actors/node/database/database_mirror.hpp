#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <prometheus/collectable.h>

#include "actors/core/raft/ports.hpp"

namespace muster {

struct settings;
namespace common {
struct warning;
} // namespace common
namespace frontend {
struct job_context;
} // namespace frontend
namespace runtime {
class node;
} // namespace runtime

/// Copies Muster's data to the SQL database at `db.url`, in a blocking job, and
/// exports the metrics `muster_db_*`. The main thread starts and stops it.
class database_mirror : public prometheus::Collectable {
public:
  virtual void start(const frontend::job_context& context) = 0;
  /// Before the pool and the node stop. Does not wait for the database.
  virtual void stop() = 0;

  /// Any thread can call these two, and they do not block.
  virtual void add_warnings(std::vector<common::warning>& to) const = 0;
  /// See `admin::database_control`.
  virtual std::string control(std::string_view operation,
                              std::string_view id) = 0;
};

/// Call it before the node starts. The node then stays closed until any import
/// from the database is done. Returns null if none is configured.
std::shared_ptr<database_mirror>
make_database_mirror(const settings& chosen, runtime::node& node,
                     raft::log_store& logs, raft::state_store& tables);

} // namespace muster
