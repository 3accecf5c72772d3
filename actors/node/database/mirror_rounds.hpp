#pragma once

#include <atomic>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/trace_context.hpp"
#include "actors/core/raft/ports.hpp"
#include "actors/runtime/base/figures.hpp"
#include "storage/sql/mirror_database.hpp"

namespace muster {

/// Updates the database from the partitions that this node leads. Two nodes may
/// both believe that they lead. That is safe, because each writes only
/// committed data, and only beyond the cursor that it has locked.
///
/// `run` blocks and must be called by one thread. `lag` and `counts` can be
/// called on any thread.
class mirror_rounds {
public:
  /// The referenced objects must outlive this one.
  struct parts {
    const runtime::node_figures& figures;
    const clock& time;
    raft::log_store& logs;
    raft::state_store& tables;
    storage::sql::mirror_database& database;
    std::chrono::days history_kept;
    std::stop_token stop;
  };
  struct figures {
    runtime::figure transactions, reconciliations, skipped;
  };

  explicit mirror_rounds(parts with);

  /// Runs one transaction for each partition with changes, until one fails.
  result<void> run(const std::string& cluster);

  /// How long the database has been behind, or 0 if it is current.
  milliseconds lag() const;
  const figures& counts() const { return counts_; }

private:
  struct progress {
    /// As last seen in the database.
    log_index cursor;
    /// From the cursor up to this index, the log has nothing to mirror.
    runtime::figure covered;
    std::atomic<steady_time> current_at;
  };
  struct news {
    mirror::backlog work;
    std::vector<trace_context> traces = {};
    bool is_log_cut = false;
  };

  bool is_behind(std::size_t p) const;
  void see_cursor(std::size_t p, log_index cursor);
  news read_log(std::size_t p, log_index to) const;
  void pass_over_unmirrored();
  result<void> write(const std::string& cluster, std::size_t p);

  parts with_;
  std::vector<progress> partitions_;
  std::optional<steady_time> attached_at_;
  std::size_t turn_ = 0;
  figures counts_;
};

} // namespace muster
