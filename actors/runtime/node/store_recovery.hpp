#pragma once

#include <functional>

#include <caf/actor.hpp>
#include <caf/actor_system.hpp>
#include <caf/allowed_unsafe_message_type.hpp>

#include "actors/core/base/clock.hpp"
#include "actors/core/raft/store_health.hpp"
#include "actors/runtime/node/handles.hpp"

/// Recovers the Raft log and table stores after a disk error stops writes.
namespace muster::runtime {

/// Notifies the recovery actor that a store may have stopped.
struct store_stopped {};

/// The actor's dependencies. The references must outlive it.
struct store_recovery_deps {
  raft::store_health& stores;
  node_handles& handles;
  const clock& time;
  /// Called when only a restart of the process can help.
  std::function<void(const error&)> lost;
};

/// When a store stops, this actor has the supervisor end the replicas, rejects
/// writes with the reason (`node_handles::write_rejecter`), and keeps retrying
/// recovery, at most 2 s apart. It is detached, because an attempt blocks.
caf::actor spawn_store_recovery(caf::actor_system& system,
                                store_recovery_deps deps);

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::store_stopped)
