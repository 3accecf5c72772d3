#pragma once

#include <cstdint>
#include <vector>

#include "actors/core/base/result.hpp"
#include "actors/core/raft/ports.hpp"
#include "muster/record.pb.h"

/// Recovers from quorum loss: turns a stopped member's replicas into a cluster.
namespace muster::recovery {

/// What the member has of one partition.
struct replica_survey {
  enum class state : std::uint8_t {
    /// No other member voted, so this one has every acknowledged write.
    complete,
    /// The other voters may have acknowledged writes without this one.
    voter,
    /// It had no vote, or was still catching up or being removed.
    outdated,
    missing,
  };
  partition_id partition;
  state found = state::missing;
  /// The newest entry in the log or in the tables.
  raft::log_position last{};
  /// Entries after this one are only in the log.
  log_index applied{};
  /// The highest term and index that the member has seen.
  raft::log_position highest{};
};

/// Reads partitions 0 to `partitions`, and changes nothing.
result<std::vector<replica_survey>>
survey_replicas(raft::log_store& logs, raft::state_store& tables,
                std::uint32_t partitions, const pb::MembershipRecord& cluster,
                node_id self);

/// Fails if the log has an unapplied entry that cannot be read or that needs a
/// newer version. Changes nothing.
result<void> check_replay(raft::log_store& logs, const replica_survey& replica);

/// Another member's replica, which is only read.
struct other_replica {
  raft::log_store& logs;
  raft::state_store& tables;
  const replica_survey& survey;
};

/// Advances the tables of `own` to the end of the other member's log, and
/// updates `own`. The tables never go back, so this can be repeated.
result<void> adopt_replica(raft::state_store& tables, replica_survey& own,
                           const other_replica& from);

/// Where the new cluster's logs begin. It is far beyond what the member has,
/// because clients may hold indexes and IDs of writes that it never received.
raft::log_position first_position(const std::vector<replica_survey>& replicas);

/// Applies the rest of every log, makes the only member of `cluster` the only
/// voter, and restarts the logs at `first_position`. An interruption loses
/// nothing: survey the replicas and call this again.
result<void> detach_replicas(raft::log_store& logs, raft::state_store& tables,
                             const std::vector<replica_survey>& replicas,
                             const pb::MembershipRecord& cluster);

} // namespace muster::recovery
