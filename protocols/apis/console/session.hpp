#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "protocols/base/text/json.hpp"
#include "protocols/frontend/routing/route.hpp"

/// Web console login. A session is the user's token in an HttpOnly, SameSite
/// cookie, so it is valid on every node and needs no server state.
namespace muster::console {

/// Returns the `Session` of `web/lib/session.js`.
std::string session_json(const common::context& c);

boost::asio::awaitable<http::response> log_in(common::context& c,
                                              const common::json_value& body);
boost::asio::awaitable<http::response> log_out(common::context& c,
                                               const common::json_value& body);
boost::asio::awaitable<http::response>
keep_consul_token(common::context& c, const common::json_value& body);
boost::asio::awaitable<http::response>
forget_consul_token(common::context& c, const common::json_value& body);

/// Sets the cookie for a token that was obtained in another way, and redirects
/// to the page under `context_path`.
http::response enter(const http::request& request,
                     std::string_view context_path, std::string_view token,
                     std::chrono::seconds lasts);

} // namespace muster::console
