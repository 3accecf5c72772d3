#pragma once

#include <string>

#include "protocols/apis/federation/export/exporter.hpp"
#include "protocols/apis/federation/link/channel.hpp"

namespace muster::federation {

/// Sends this cluster's changes to a follower (a linked cluster in another
/// datacenter), after the Welcome message for `state`. It ends when the
/// connection fails or the follower has to connect again, or at `until` once
/// any comparison is complete. It replaces an older stream with the same
/// `peer`.
///
/// Invariants:
/// - A comparison takes its journal position before it lists, so it misses no
///   concurrent change.
/// - Only namespaces that are both exported and requested are sent.
/// - No step starts once the node has lost its leader or `state` is outdated.
boost::asio::awaitable<void> stream_to(channel& with, const std::string& peer,
                                       site& here, exporter& source,
                                       const wire::State& state,
                                       steady_time until);

} // namespace muster::federation
