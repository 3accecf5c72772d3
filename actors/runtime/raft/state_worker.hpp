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
#include "actors/api/message_code.hpp"
#include "actors/core/cluster/partition_view.hpp"
#include "actors/core/raft/ports.hpp"
#include "actors/runtime/base/figures.hpp"
#include "actors/runtime/base/reply.hpp"
#include "actors/runtime/raft/comparer.hpp"
#include "actors/runtime/raft/snapshots.hpp"

/// The actor that applies committed Raft entries to the tables and reads them.
namespace muster::runtime {

/// A caller that waits for an entry to be applied, with the proposed command,
/// so that it need not be parsed again. If an entry of another term is applied
/// at that index, the command did not take effect and never will.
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
  /// The client ID of the writes that the replica has forwarded to its leader.
  std::uint64_t own_client = 0;
};
using apply_work_ptr = std::shared_ptr<apply_work>;
struct apply_committed {
  apply_work_ptr work;
};
struct forwarded_outcome {
  std::uint64_t sequence = 0; ///< or ticket
  model::outcome outcome;
};
/// To a replica: the tables contain everything up to this position.
struct applied_upto {
  raft::log_position position;
  /// Of the writes of `apply_work::own_client` since the previous message.
  std::vector<forwarded_outcome> forwarded{};
  /// No such write after this index is missing from these messages.
  log_index watched_since{~0ULL};
};
/// To a state worker. The response is about `bytes_max` bytes of log_entries
/// from `from` on, and is empty if those were compacted or do not exist.
struct read_log {
  partition_id partition;
  log_index from;
  std::size_t bytes_max = 0;
};
struct log_entries {
  std::vector<raft::entry> rows;
};
/// To a state worker: serve this node's readers and watchers from these tables.
/// The response is the log_index up to which they were already applied, or
/// `unavailable` if readers have seen newer data.
struct start_serving {
  partition_id partition;
};
/// To a state worker: stop serving from these tables. The response is the
/// log_index up to which watchers were notified.
struct stop_serving {
  partition_id partition;
  /// The tables diverged from the other members', so earlier reads are void.
  bool disowned = false;
};
/// To a state worker: durably delete the tables of a group that is not being
/// served. The response is `done`.
struct drop_group {
  partition_id partition;
};
/// To a state worker. The response is the group's applied position.
struct get_applied {
  partition_id partition;
};
/// To the partition server: a read from another node. To a state worker: a read
/// that need not wait, of tables that are being served. The response is a
/// serialized pb::Answer.
struct read_partition {
  partition_id partition;
  std::shared_ptr<const pb::Query> what;
};
/// Applies commands and reads tables on its own thread. It is the only writer
/// of the config snapshots of its partitions.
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

/// A state worker's dependencies. The referenced objects must outlive it.
struct state_worker_dependencies {
  raft::log_store& logs;
  raft::state_store& tables;
  api::config_index& index;
  /// Number of config partitions, 1…P.
  std::uint64_t partitions = 0;
  /// Delivers an event to its owner's mailbox. It is called on the worker's
  /// thread, before the writer's response is sent.
  std::function<void(const model::event&)> route;
  /// Says whether this node's readers and watchers are served from the tables.
  /// If they are not, nothing is published or routed. If this is null, they
  /// always are.
  std::function<cluster::partition_view*(partition_id)> view{};
  /// Returns the actor that serves reads instead.
  std::function<api::state_actor(partition_id)> elsewhere{};
  /// Reports that all events from that index on are routed.
  std::function<void(partition_id, log_index)> shown{};
  /// Reports that all events up to that index have been routed.
  std::function<void(partition_id, log_index)> advanced{};
  /// Receives a group's tables as of a comparison entry.
  std::function<void(compare_tables)> compare{};
  /// Reports a committed command that needs a newer version. Nothing more is
  /// applied to its partition.
  std::function<void(const error&)> stop_for_upgrade{};
  /// Whether the actor has its own thread, because its stores block. False in
  /// simulations.
  bool detached = true;
  /// Receives the number of messages that wait before a round; may be null.
  figure* mailbox = nullptr;
};

state_worker_actor spawn_state_worker(caf::actor_system& system,
                                      state_worker_dependencies deps);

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
