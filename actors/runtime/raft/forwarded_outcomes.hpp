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
  void begin(const apply_work& work) {
    if (auto& own = partitions_[work.partition]; own.client != work.own_client)
      own = {work.own_client, {}};
  }

  void add(partition_id partition, const pb::Command& command,
           model::outcome outcome) {
    if (command.sequence() == 0)
      return;
    if (auto& own = partitions_[partition]; own.client == command.client())
      own.outcomes.push_back({command.sequence(), std::move(outcome)});
  }

  /// Call it only after the tables have committed the work.
  std::vector<forwarded_outcome> take(const apply_work& work) {
    auto& own = partitions_[work.partition];
    if (own.client != work.own_client)
      return {};
    return std::exchange(own.outcomes, {});
  }

private:
  struct own_writes {
    std::uint64_t client = 0;
    std::vector<forwarded_outcome> outcomes;
  };
  std::unordered_map<partition_id, own_writes> partitions_;
};

} // namespace muster::runtime
