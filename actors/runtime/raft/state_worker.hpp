#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/typed_actor.hpp>

#include "actors/api/actors.hpp"
#include "actors/api/config_index.hpp"
#include "actors/core/cluster/partition_view.hpp"
#include "actors/core/raft/ports.hpp"
#include "actors/runtime/base/reply.hpp"
#include "actors/runtime/raft/comparer.hpp"
#include "actors/runtime/raft/snapshots.hpp"

/// What applies commands to the tables, and reads these.
namespace muster::runtime {

/// Someone who waits for an entry to be applied, with the command as it was
/// proposed (so that it need not be parsed again). If an entry of another term
/// is applied there, the command did not happen and never will.
struct waiting_proposal {
  raft::log_position at;
  std::shared_ptr<const pb::Command> command;
  std::size_t bytes = 0;
  reply to;
  trace::span traced = {}; ///< until it is committed
};
/// Work for a state worker: apply everything up to `upto`. Entries not given
/// here are read from the log store.
struct apply_work {
  partition_id partition;
  log_index upto;
  std::vector<raft::entry> entries;
  /// In the order of their indexes.
  std::vector<waiting_proposal> waiting;
};
using apply_work_ptr = std::shared_ptr<apply_work>;
struct apply_committed {
  apply_work_ptr work;
};
/// To a replica: the tables have everything up to here.
struct applied_upto {
  raft::log_position position;
};
/// To a state worker: -> log_entries, from `from` on, about so many bytes;
/// empty if that is compacted away or not there.
struct read_log {
  partition_id partition;
  log_index from;
  std::size_t bytes_max = 0;
};
struct log_entries {
  std::vector<raft::entry> rows;
};
/// To a state worker: from now on readers and watchers of this node get what
/// these tables say. -> log_index up to which they were applied before.
/// `unavailable` if readers saw newer ones.
struct start_serving {
  partition_id partition;
};
/// To a state worker: no longer. -> log_index up to which watchers were told
struct stop_serving {
  partition_id partition;
  /// They are not what the others have: what readers saw here does not count.
  bool disowned = false;
};
/// To a state worker: the tables of a group that is not shown go, durably. ->
/// done
struct drop_group {
  partition_id partition;
};
/// To a state worker: -> applied_position of a group.
struct get_applied {
  partition_id partition;
};
/// To the partition server: a read of another node; to a state worker: one that
/// need not wait, of tables that are shown. -> pb::Answer, serialized
struct read_partition {
  partition_id partition;
  std::shared_ptr<const pb::Query> what;
};
/// Applies and reads tables; detached. The single writer of the snapshots of
/// its partitions' configs.
using state_worker_actor = api::state_actor::extend<
    caf::reacts_to<apply_committed>,
    caf::replies_to<get_applied>::with<raft::log_position>,
    caf::replies_to<read_log>::with<log_entries>,
    caf::replies_to<install_tables>::with<raft::log_position>,
    caf::replies_to<settle_group>::with<raft::log_position>,
    caf::replies_to<read_partition>::with<std::string>,
    caf::replies_to<start_serving>::with<log_index>,
    caf::replies_to<stop_serving>::with<log_index>,
    caf::replies_to<drop_group>::with<api::done>>;

/// What a state worker works with. References outlive it.
struct state_worker_parts {
  raft::log_store& logs;
  raft::state_store& tables;
  api::config_index& index;
  /// Number of config partitions, 1…P.
  std::uint64_t partitions = 0;
  /// Brings an event to its owner's mailbox; called on the worker's thread,
  /// before the writer's answer goes out.
  std::function<void(const model::event&)> route;
  /// Whether readers and watchers of this node get what the tables say; if not,
  /// nothing is published or routed. Null: always.
  std::function<cluster::partition_view*(partition_id)> view{};
  /// Who is read instead.
  std::function<api::state_actor(partition_id)> elsewhere{};
  /// From there on everything is routed.
  std::function<void(partition_id, log_index)> shown{};
  /// Everything up to there was.
  std::function<void(partition_id, log_index)> advanced{};
  /// Gets a group's tables as a request to compare them found them.
  std::function<void(compare_tables)> compare{};
  /// Has a thread of its own: its stores block. False in simulations.
  bool detached = true;
};

state_worker_actor spawn_state_worker(caf::actor_system& system,
                                      state_worker_parts parts);

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::apply_committed)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::applied_upto)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::get_applied)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::log_entries)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::read_log)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::read_partition)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::start_serving)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::stop_serving)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::drop_group)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::raft::log_position)
