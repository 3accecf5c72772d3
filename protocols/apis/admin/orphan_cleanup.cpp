#include "protocols/apis/admin/orphan_cleanup.hpp"

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "actors/api/node.hpp"
#include "actors/core/base/hash.hpp"
#include "actors/core/model/orphans/domain.hpp"
#include "protocols/base/metrics/metrics.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::admin {

namespace {
namespace orphan_cleanup {

using boost::asio::awaitable;
using model::orphan_domain;

constexpr milliseconds longest_retry{60'000};

/// Orphans store no time, so their age is measured here: a pass deletes those
/// that the one before has found with the same value.
struct last_pass {
  std::vector<std::uint64_t> sorted_hashes;
  steady_time next_due;
};

/// Used only by the job's rounds, except for `deleted`.
struct cleanup_state {
  milliseconds retention;
  std::map<std::uint64_t, last_pass> passes = {}; ///< by partition
  std::atomic<std::uint64_t> deleted{0};
};

/// Adds the hashes of all rows to `hashes`, and returns the rows that are old
/// enough.
pb::orphans::Batch expired_rows(const pb::orphans::Batch& found,
                                const last_pass& before,
                                std::vector<std::uint64_t>& hashes) {
  auto expired = found;
  expired.clear_rows();
  for (const auto& row : found.rows()) {
    hashes.push_back(
        stable_hash(row.value(), stable_hash(row.key(), found.table())));
    if (std::ranges::binary_search(before.sorted_hashes, hashes.back()))
      *expired.add_rows() = row;
  }
  return expired;
}

awaitable<bool> clean_partition(const frontend::job_round& round,
                                partition_id partition, cleanup_state& state) {
  const frontend::store client(round, partition);
  auto& pass = state.passes[partition.value];
  std::vector<std::uint64_t> hashes;
  pb::orphans::Position position;
  for (bool has_more = true; has_more;) {
    // `apply` checks the rows again, so a stale read does no harm.
    const auto page = co_await client.read<orphan_domain>(
        position, frontend::consistency::local);
    if (!page || round.is_superseded())
      co_return false;
    const auto expired = expired_rows(page->orphans(), pass, hashes);
    if (!expired.rows().empty()) {
      const auto outcome = co_await client.write<orphan_domain>(expired);
      if (!outcome)
        co_return false;
      state.deleted += outcome->id;
    }
    position = page->next();
    has_more = page->has_next();
  }
  std::ranges::sort(hashes);
  pass = {std::move(hashes), round.node().time().steady() + state.retention};
  co_return true;
}

awaitable<bool> clean_all(frontend::job_round& round,
                          std::shared_ptr<cleanup_state> state) {
  const auto& node = round.node();
  if (!frontend::is_upgrade_complete(node, orphan_domain::command_set)) {
    round.wake_after(std::min(state->retention, longest_retry));
    co_return true;
  }
  bool has_succeeded = true;
  for (std::uint64_t number = 0;
       number <= node.facts().partitions && !round.is_superseded(); ++number) {
    const auto& due = state->passes[number].next_due;
    if (due <= node.time().steady()
        && !co_await clean_partition(round, partition_id{number}, *state))
      has_succeeded = false;
    else
      round.wake_after(
          std::chrono::ceil<milliseconds>(due - node.time().steady()));
  }
  co_return has_succeeded;
}

} // namespace orphan_cleanup
} // namespace

std::shared_ptr<const void>
start_orphan_cleanup(frontend::job_context context,
                     std::chrono::seconds retention,
                     common::metrics_registry& metrics) {
  const auto state = std::make_shared<orphan_cleanup::cleanup_state>(retention);
  metrics.add_value("muster_orphaned_rows_deleted_total",
                    "Orphaned rows that this node has deleted from the cluster",
                    "counter",
                    [state] { return static_cast<double>(state->deleted); });
  auto job = std::make_shared<frontend::job>(
      context,
      api::job_spec{.name = "orphan-cleanup",
                    .scope = jobs::scope::leader,
                    .timing = {.retry_max = orphan_cleanup::longest_retry}});
  job->start([state](frontend::job_round& round) {
    return orphan_cleanup::clean_all(round, state);
  });
  return job;
}

} // namespace muster::admin
