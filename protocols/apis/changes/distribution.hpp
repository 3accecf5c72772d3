#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/api/handle_cell.hpp"
#include "muster/policy.pb.h"
#include "protocols/base/metrics/metrics.hpp"
#include "protocols/frontend/jobs/job.hpp"

/// Copies the policies of Nacos namespaces, and the webhooks, to all
/// partitions.
///
/// Invariants:
/// - The newest revision of a policy wins, whichever partition has it. Copies
///   are therefore harmless if they are late, repeated or concurrent.
/// - Partition 0 marks a revision as pending until all partitions have it.
namespace muster::changes {

/// Succeeds only if all partitions now enforce the scope's newest revision.
boost::asio::awaitable<result<void>> distribute(api::node& node,
                                                pb::policies::Scope scope);

/// Completes what a failure has interrupted, and repairs what a recovery has
/// lost. It runs on the leader of partition 0.
class distribution_job : public std::enable_shared_from_this<distribution_job> {
public:
  distribution_job(frontend::job_context context, bool has_accounts);

  void start();
  void stop() { job_.stop(); }
  /// Any thread.
  void add_warnings(std::vector<common::warning>& to) const;

private:
  boost::asio::awaitable<bool> run_round(frontend::job_round& round);
  /// `stamps` are those of partition 0, by their keys.
  boost::asio::awaitable<void>
  check_approvers(api::node& node,
                  const std::map<std::string, pb::policies::Stamp>& stamps,
                  std::vector<common::warning>& to);

  const bool has_accounts_;
  frontend::job job_;
  api::handle_cell<std::vector<common::warning>> warnings_;
  /// The stamp and the approval of each policy. It belongs to the job's thread.
  std::map<std::string, pb::policies::Policy> rules_;
};

} // namespace muster::changes
