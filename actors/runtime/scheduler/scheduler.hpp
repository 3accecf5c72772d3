#pragma once

#include <cstdint>

#include <caf/fwd.hpp>

/// The module that runs the node's actors, in place of CAF's schedulers.
namespace muster::scheduling {

/// Call this before the actor system is created. The scheduler obeys CAF's
/// settings `scheduler.max-threads` and `scheduler.max-throughput`.
void use_scheduler(caf::actor_system_config& config);

enum class trait : std::uint8_t {
  /// The actor's messages take microseconds, so the thread that wakes it may
  /// run it (see `api::actor_runner`).
  runs_on_caller,
  /// The actor keeps the cluster together. It does not queue behind the actors
  /// that serve clients: workers take the two kinds in turns.
  urgent,
};

/// An actor calls this when it starts. Other schedulers ignore it.
void add_trait(caf::abstract_actor& self, trait added);

} // namespace muster::scheduling
