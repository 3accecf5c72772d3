#pragma once

#include <memory>

#include <caf/actor_system.hpp>
#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/typed_actor.hpp>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/ids.hpp"
#include "actors/core/compare/schedule.hpp"
#include "actors/core/raft/ports.hpp"

namespace muster::pb {
class CompareTables;
class TablesSum;
} // namespace muster::pb

/// Finds members whose tables differ from those of the others.
///
/// The comparer on a group's leader periodically proposes a comparison
/// (pb::CompareTables, see compare::schedule). Every member's state worker
/// should reach that entry with the same rows, and passes a snapshot of the
/// tables at that point to its node's comparer. The comparer computes a
/// checksum and sends it to all other members. A member that differs from the
/// majority has its replica rebuilt from the others (`rebuild_group`).
namespace muster::runtime {

struct node_context;
struct node_handles;

struct comparison_settings {
  compare::schedule_rules rules{};
  milliseconds look_every{1'000};
  /// How long to wait for the others after computing our own checksum. It is
  /// long, because each node processes its groups in its own order.
  milliseconds answer_wait{300'000};
};

/// From a state worker: a Raft group's tables as of the comparison entry.
struct compare_tables {
  partition_id partition;
  std::shared_ptr<const pb::CompareTables> asked;
  std::shared_ptr<raft::state_store::exporter> tables;
};
/// From the peer receiver to the comparer: another member's checksum.
struct checksum_received {
  node_id from;
  std::shared_ptr<const pb::TablesSum> sum;
};
/// To the peer sender: our checksum for that node. It may be lost.
struct checksum_out {
  node_id to;
  std::shared_ptr<const pb::TablesSum> sum;
};

using comparer_actor = caf::typed_actor<caf::reacts_to<compare_tables>,
                                        caf::reacts_to<checksum_received>>;

/// The referenced objects must outlive the actor.
struct comparer_dependencies {
  node_context& context;
  node_handles& handles;
  node_id self;
  comparison_settings settings;
};

/// The actor has its own thread, because it reads whole tables. It pauses after
/// each part for as long as the part took.
comparer_actor spawn_comparer(caf::actor_system& system,
                              comparer_dependencies deps);

} // namespace muster::runtime

#define MUSTER_LOCAL(type) CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::type)
MUSTER_LOCAL(runtime::compare_tables)
MUSTER_LOCAL(runtime::checksum_received)
MUSTER_LOCAL(runtime::checksum_out)
#undef MUSTER_LOCAL
