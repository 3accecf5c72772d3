#pragma once

#include "protocols/common/requests/route.hpp"
#include "protocols/common/text/json.hpp"

namespace muster::console {

/// Server-sent events with the answers to a page's calls, each when it has
/// changed, and with its session. Ends when the client goes or its log-in does.
boost::asio::awaitable<http::response> watch(common::context& c,
                                             const common::json_value& body);

} // namespace muster::console
