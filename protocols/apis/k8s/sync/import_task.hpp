#pragma once

#include <set>
#include <string>
#include <vector>

#include "muster/sync.pb.h"
#include "protocols/apis/k8s/rules/ledger.hpp"
#include "protocols/apis/k8s/sync/task.hpp"
#include "protocols/frontend/store/synced_entries.hpp"

namespace muster::k8s {

/// Base of the tasks that import services and configs from Kubernetes.
///
/// Invariants:
/// - `write` is fenced by the round's term.
/// - After `write` fails, except with `already_exists`, the next `load`
///   rebuilds the ledger from linearizable reads.
class import_task : public task {
public:
  import_task(task_dependencies deps, bool of_configs)
      : task(std::move(deps)), of_configs_(of_configs) {}

  result<void> release() override;

protected:
  /// Reads what is stored, at the start, for a resync, and after a write whose
  /// outcome is unknown. Returns true if it has done so.
  boost::asio::awaitable<result<bool>> load(frontend::job_round& round);
  boost::asio::awaitable<result<void>>
  write(frontend::job_round& round, partition_id to, pb::SyncChange& change);
  /// So that the console lists the namespace.
  boost::asio::awaitable<result<void>>
  create_namespace(frontend::job_round& round, const std::string& space);

  ledger& stored() noexcept { return stored_; }

private:
  void on_resync() override { must_load_ = true; }
  void visit_items(const item_visitor& visit) const override;
  std::size_t synced_count() const override { return stored_.weight(); }
  std::size_t held_count() const override { return stored_.held_weight(); }

  const bool of_configs_;
  bool must_load_ = true;
  ledger stored_;
  std::set<std::string> namespaces_;
};

} // namespace muster::k8s
