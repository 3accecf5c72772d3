#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "protocols/common/requests/route.hpp"
#include "protocols/common/text/json.hpp"

/// A session is the user's token in a cookie that no script reads and no other
/// site sends. So it holds at every node, and nothing is kept for it.
namespace muster::console {

/// `Session` of `web/lib/session.js`.
std::string session_json(const common::context& c);

boost::asio::awaitable<http::response> log_in(common::context& c,
                                              const common::json_value& body);
boost::asio::awaitable<http::response> log_out(common::context& c,
                                               const common::json_value& body);
boost::asio::awaitable<http::response>
keep_consul_token(common::context& c, const common::json_value& body);
boost::asio::awaitable<http::response>
forget_consul_token(common::context& c, const common::json_value& body);

/// Sends a browser that got its token otherwise to the page below that path.
http::response enter(const http::request& asked, std::string_view context_path,
                     std::string_view token, std::chrono::seconds lasts);

} // namespace muster::console
