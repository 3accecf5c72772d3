#pragma once

#include <cstdint>

#include <caf/actor_system.hpp>
#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/typed_actor.hpp>

#include "actors/api/message_code.hpp"
#include "actors/api/messages.hpp"
#include "actors/core/base/clock.hpp"
#include "actors/core/raft/ports.hpp"
#include "actors/runtime/base/figures.hpp"

/// The actor that makes the Raft logs durable.
namespace muster::runtime {

/// To the log writer: persist this batch, then notify the sender.
struct append_log {
  raft::append_batch batch;
  std::uint64_t write = 0;
  steady_time queued{};
};
/// To the log writer: sync the log even if nothing was added, to test the disk.
struct probe_log {};
/// To a replica: its write with that number, and all earlier ones, are durable.
struct log_written {
  std::uint64_t write = 0;
};
/// To the log writer. The response is that group's stored_group.
struct load_group {
  partition_id partition;
};
/// To the log writer; see raft::log_store::give_up and begin_anew. The response
/// is `done`.
struct give_up_log {
  partition_id partition;
  raft::log_position removal_permit;
  /// The log differs from that of the other members (raft::log_store::discard).
  bool disowned = false;
};
struct begin_new_log {
  partition_id partition;
};
/// The only writer of the logs. It has its own thread, and batches everything
/// in its mailbox into one synced write. A failed write ends it permanently:
/// the store rejects further appends, and the replicas stop with it.
using log_writer_actor =
    caf::typed_actor<caf::reacts_to<append_log>, caf::reacts_to<probe_log>,
                     caf::replies_to<load_group>::with<raft::stored_group>,
                     caf::replies_to<give_up_log>::with<api::done>,
                     caf::replies_to<begin_new_log>::with<api::done>>;

log_writer_actor spawn_log_writer(caf::actor_system& system,
                                  raft::log_store& logs, node_figures& stats,
                                  const clock& time);

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::append_log)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::log_written)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::load_group)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::begin_new_log)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::give_up_log)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::raft::stored_group)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::probe_log)
