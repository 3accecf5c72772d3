#pragma once

#include <string>

#include <boost/asio/awaitable.hpp>

namespace muster::common {

/// Shares an event loop among callers by the time that they keep it busy
/// (start-time fair queueing). A turn lasts until the coroutine next suspends.
/// The tasks of one caller get their turns in order, and the loop runs its
/// other handlers between any two turns.
boost::asio::awaitable<void> wait_for_turn(std::string caller);

} // namespace muster::common
