#pragma once

#include <string>

#include "protocols/apis/federation/export/exporter.hpp"
#include "protocols/apis/federation/link/channel.hpp"

namespace muster::federation {

/// Sends this cluster's changes to a follower, after the Welcome for `state`.
/// It ends when the connection fails or the follower has to connect again, and
/// at the latest at `until`. It replaces an older stream with the same `peer`.
boost::asio::awaitable<void> stream_to(channel& with, const std::string& peer,
                                       site& here, exporter& source,
                                       const wire::State& state,
                                       steady_time until);

} // namespace muster::federation
