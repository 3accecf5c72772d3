#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "actors/api/handle_cell.hpp"
#include "actors/core/model/changes/targets.hpp"
#include "protocols/apis/changes/rollout_observer.hpp"

namespace muster::changes {

/// Moves all staged rollouts on, while this node leads partition 0. Each step
/// names the revision that it follows, so a former leader's step has no effect.
class rollout_job : public std::enable_shared_from_this<rollout_job> {
public:
  rollout_job(frontend::job_context context,
              std::shared_ptr<const rollout_observer> observer,
              milliseconds interval);

  void start();
  void stop() { job_.stop(); }

  /// Any thread.
  void add_warnings(std::vector<common::warning>& to) const;
  void add_metrics(common::metric_list& to) const;

private:
  using change_id = model::changes::change_id;
  struct followed {
    rollout::controller controller;
    pb::changes::Change row = {};
    bool is_outdated = false;
    pb::rollouts::Roster roster = {};
    std::optional<std::uint32_t> roster_number = {};
    steady_time due = {};
  };
  struct summary {
    std::size_t running = 0;
    std::vector<common::warning> paused;
  };

  boost::asio::awaitable<bool> run_round(frontend::job_round& round);
  async<void> read_partition(frontend::job_round& round,
                             std::uint64_t partition);
  async<void> read_epoch(frontend::job_round& round);
  async<pb::rollouts::Step> decide(frontend::job_round& round, change_id id,
                                   followed& one);
  async<void> advance(frontend::job_round& round, change_id id, followed& one);
  void summarize(frontend::job_round& round);

  const std::shared_ptr<const rollout_observer> observer_;
  const milliseconds interval_;
  frontend::job job_;
  api::handle_cell<summary> summary_;
  std::atomic<std::uint64_t> completed_{0};
  std::atomic<std::uint64_t> rolled_back_{0};

  // The rest belongs to the job's thread.
  std::map<change_id, followed> rollouts_;
  /// The partitions that may have a rollout which is not among those.
  std::set<std::uint64_t> unread_;
  std::uint64_t epoch_ = 0;
  std::uint64_t term_ = 0;
  steady_time next_sweep_{};
};

} // namespace muster::changes
