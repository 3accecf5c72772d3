#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "actors/api/handle_cell.hpp"
#include "protocols/apis/conflux/context.hpp"
#include "protocols/base/metrics/metrics.hpp"
#include "protocols/frontend/jobs/job.hpp"

namespace muster::conflux {

/// Background jobs of the Conflux config release API, run by the leader of
/// partition 0. They copy releases to Nacos configs, execute approved
/// proposals, promote canaries and delete old versions. Pending work is
/// persisted for the next leader. No table is read while nothing is pending.
///
/// Each job runs on one pool thread. The public members are thread-safe.
class maintenance_jobs : public std::enable_shared_from_this<maintenance_jobs> {
public:
  /// If `collect_every` is 0, versions are collected only on request.
  maintenance_jobs(frontend::job_context context, milliseconds collect_every);

  void start();
  /// Call it before the pool stops.
  void stop();

  /// Collects on this node, even if another node is the leader.
  void collect_soon();
  bool is_collecting() const;
  /// `last_ms` is the last collection's start, or 0. Returns 0 for never.
  std::uint64_t next_collection_ms(std::uint64_t last_ms) const;
  /// Appends the tenants whose releases cannot reach Nacos clients.
  void add_warnings(std::vector<common::warning>& to) const;

private:
  awaitable<bool> mirror(frontend::job_round& round);
  awaitable<bool> note_blocked_tenants(const frontend::job_round& round);
  awaitable<bool> run_maintenance(frontend::job_round& round);
  awaitable<bool> collect_if_due(frontend::job_round& round);

  api::node& node_;
  const std::uint64_t collect_every_ms_;
  const std::uint64_t started_ms_;
  std::atomic<std::uint64_t> collections_asked_{0};
  std::atomic<std::uint64_t> collections_served_{0};
  std::atomic<bool> is_collecting_{false};
  frontend::job mirrors_, maintenance_, collection_;
  std::set<std::string> known_namespaces_; ///< used by `mirrors_`
  /// The revision of the home for which all of a tenant's configs were made
  /// pending. Used by `mirrors_`.
  std::map<std::string, std::uint64_t> made_pending_;
  api::handle_cell<std::vector<common::warning>> warnings_;
};

} // namespace muster::conflux
