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
#include "storage/postgres/mirror_database.hpp"

namespace muster {

/// Brings the database up to the partitions that this node leads. Two nodes may
/// both believe that they lead: each writes only what is committed, and only
/// beyond the cursor that it has locked.
///
/// `run` blocks and is for one thread; `lag` and `counts` are for any.
class mirror_rounds {
public:
  /// References outlive it.
  struct parts {
    const runtime::node_figures& figures;
    const clock& time;
    raft::log_store& logs;
    raft::state_store& tables;
    storage::postgres::mirror_database& database;
    std::chrono::days history_kept;
    std::stop_token stop;
  };
  struct figures {
    runtime::figure transactions, reconciliations, skipped;
  };

  explicit mirror_rounds(parts with);

  /// One transaction for each partition that has news, until one fails.
  result<void> run(const std::string& cluster);

  /// Since when the database has lacked something; 0 if it lacks nothing.
  milliseconds lag() const;
  const figures& counts() const { return counts_; }

private:
  struct progress {
    /// As last seen in the database.
    log_index cursor;
    /// From the cursor up to here the log has nothing for the database.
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
