#pragma once

#include <atomic>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/trace_context.hpp"
#include "actors/core/raft/ports.hpp"
#include "actors/node/database/mirror_requests.hpp"
#include "actors/runtime/base/figures.hpp"
#include "storage/sql/mirror_database.hpp"

namespace muster {

/// Copies the partitions that this node leads to an external SQL database. Two
/// nodes may both believe that they lead. That is safe, because each writes
/// only committed data, and only beyond the cursor that it has locked.
///
/// `run` blocks and must be called by one thread, like `reattach`. The const
/// functions can be called on any thread.
class mirror_rounds {
public:
  /// The referenced objects must outlive this one.
  struct dependencies {
    const runtime::node_figures& figures;
    const clock& time;
    raft::log_store& logs;
    raft::state_store& tables;
    storage::sql::mirror_database& database;
    mirror_requests& requests;
    std::chrono::days history_kept;
    std::stop_token stop;
  };
  struct statistics {
    runtime::figure transactions, reconciliations, skipped, repaired;
  };
  /// Of the partitions that this node leads.
  struct problems {
    std::uint64_t skipped = 0, conflicts = 0;
    /// The cursor is beyond the partition's log.
    bool is_database_ahead = false;
  };

  explicit mirror_rounds(dependencies with);

  /// Runs one transaction for each partition with changes, until one fails.
  /// Then continues a comparison that is requested or due.
  result<void> run(const std::string& cluster);
  /// Makes the next round read the cursors again, and compare soon.
  void reattach();

  bool leads(std::size_t p) const;
  problems open_problems() const;

  /// How long the database has been behind, or 0 if it is current.
  milliseconds lag() const;
  const statistics& counts() const { return counts_; }

private:
  struct progress {
    /// As last seen in the database.
    log_index cursor;
    /// From the cursor up to this index, the log has nothing to mirror.
    runtime::figure covered;
    std::atomic<steady_time> current_at;
    runtime::figure skipped, conflicts;
    /// Since when the cursor is beyond this leader's log.
    std::optional<steady_time> ahead_since;
    std::atomic<bool> is_database_ahead{false};
    /// The periodic comparison.
    storage::sql::comparison comparing;
    steady_time compare_at;
    milliseconds compared_for{0};
  };
  struct round_report {
    mirror::backlog work;
    std::vector<trace_context> traces = {};
    bool is_log_cut = false;
  };

  bool is_behind(std::size_t p) const;
  void see_cursor(std::size_t p, log_index cursor);
  round_report read_log(std::size_t p, log_index to) const;
  void pass_over_unmirrored();
  result<void> write(const std::string& cluster, std::size_t p,
                     storage::sql::comparison* step = nullptr);
  void report(const storage::sql::findings& found);
  result<void> count_pending();
  bool can_compare(std::size_t p) const;
  void watch_cursor(std::size_t p, steady_time now);
  result<void> attach(const std::string& cluster);
  result<void> write_changes(const std::string& cluster, steady_time began);
  result<void> compare_requested(const std::string& cluster);
  result<void> compare_periodically(const std::string& cluster);

  dependencies with_;
  std::vector<progress> partitions_;
  std::optional<steady_time> attached_at_;
  std::size_t turn_ = 0;
  statistics counts_;
};

} // namespace muster
