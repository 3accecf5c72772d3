#pragma once

#include <boost/asio/awaitable.hpp>

#include "protocols/apis/conflux/guards/key_holders.hpp"

namespace muster::conflux {

/// Renews the Vault token when half of its lifetime is over, and reports a
/// token that has expired before a client needs it. It runs on an executor with
/// one thread, until the engine's stop token is triggered.
boost::asio::awaitable<void> keep_token_valid(transit_engine engine);

} // namespace muster::conflux
