#pragma once

#include <optional>

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/typed_actor.hpp>

#include "actors/core/fitness/packet_loss.hpp"
#include "actors/core/fitness/view.hpp"

namespace muster::runtime {

/// From the peer receiver: a message of that member has arrived.
struct peer_heard {
  node_id from;
  bool is_direct = false;
  std::optional<fitness::report> reported{};
};
/// From the peer sender: a sample of the direct connection to that member.
struct packets_sent {
  node_id to;
  fitness::packet_counts counts;
};
/// The actor's own timer.
struct measure_fitness {};

/// Measures this node's fitness and collects the other members' (monitor.hpp).
using fitness_actor =
    caf::typed_actor<caf::reacts_to<peer_heard>, caf::reacts_to<packets_sent>,
                     caf::reacts_to<measure_fitness>>;

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::peer_heard)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::packets_sent)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::measure_fitness)
