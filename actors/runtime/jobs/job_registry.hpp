#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <vector>

#include <caf/actor.hpp>

#include "actors/api/jobs.hpp"
#include "actors/runtime/jobs/job_slot.hpp"
#include "actors/runtime/node/handles.hpp"

namespace muster::runtime {

/// A node's background jobs and the Raft terms in which it leads partitions.
/// The job supervisor keeps one actor running for each job in here.
///
/// Owned by the node; outlives all actors. Any thread.
class job_registry final : public api::job_host {
public:
  job_registry(const node_handles& handles, const clock& time);

  std::shared_ptr<api::job_control> add(api::job_spec spec) override;
  std::vector<api::job_status> status() const override;
  api::fenced_replica replica(partition_id partition) const override;
  bool is_suspended(jobs::integration feature) const override;
  void set_suspended(jobs::integration_set features) override;

  /// This node leads the partition in `term` and has applied all entries of
  /// earlier terms; 0: it no longer leads. Calls for one partition are ordered.
  void set_leadership(partition_id partition, std::uint64_t term);
  /// The jobs that have not stopped.
  std::vector<std::shared_ptr<job_slot>> slots() const;
  /// Stops all jobs, and any that are added later.
  void close();

  /// Written by the node's supervisor.
  api::handle_cell<caf::actor> supervisor;

private:
  const node_handles& handles_;
  const clock& time_;
  std::atomic<jobs::integration_set> suspended_{};

  mutable std::mutex mutex_;
  std::vector<std::shared_ptr<job_slot>> slots_;
  std::vector<std::uint64_t> terms_; ///< by partition
  bool is_closed_ = false;
};

} // namespace muster::runtime
