#pragma once

#include "protocols/base/text/json.hpp"
#include "protocols/frontend/routing/route.hpp"

namespace muster::console {

/// Streams live updates to the web console as server-sent events: its session
/// and the responses to its API calls, each when it changes. The stream ends
/// when the client disconnects or its login ends.
boost::asio::awaitable<http::response> watch(common::context& c,
                                             const common::json_value& body);

} // namespace muster::console
