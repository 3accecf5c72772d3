#pragma once

#include <cstdint>
#include <unordered_map>
#include <utility>
#include <vector>

#include "actors/runtime/raft/state_worker.hpp"
#include "muster/command.pb.h"

namespace muster::runtime {

/// Collects, for a state worker, the outcomes of the writes that this node's
/// replicas have forwarded. The leader's response covers any that are lost.
class forwarded_outcomes {
public:
  /// A restarted replica has another client ID, and its sequence starts again.
  /// `applied` is the position of the tables before the work.
  void begin(const apply_work& work, log_index applied) {
    if (auto& own = partitions_[work.partition]; own.client != work.own_client)
      own = {work.own_client, applied, {}};
  }

  /// The tables have changed without `add`.
  void forget(partition_id partition) { partitions_.erase(partition); }

  void add(partition_id partition, const pb::Command& command,
           model::outcome outcome) {
    const auto number =
        command.ticket() != 0 ? command.ticket() : command.sequence();
    if (number == 0)
      return;
    if (auto& own = partitions_[partition]; own.client == command.client())
      own.outcomes.push_back({number, std::move(outcome)});
  }

  /// Call it only after the tables have committed the work.
  applied_upto take(const apply_work& work, raft::log_position applied) {
    auto& own = partitions_[work.partition];
    if (own.client != work.own_client)
      return {applied};
    return {applied, std::exchange(own.outcomes, {}), own.watched_since};
  }

private:
  struct own_writes {
    std::uint64_t client = 0;
    log_index watched_since;
    std::vector<forwarded_outcome> outcomes;
  };
  std::unordered_map<partition_id, own_writes> partitions_;
};

} // namespace muster::runtime
