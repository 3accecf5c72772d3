#pragma once

#include <vector>

#include "protocols/apis/nacos/http/parts.hpp"
#include "protocols/frontend/module/change_source.hpp"

/// Explains which version of a Nacos config its clients get.
namespace muster::nacos {

/// Describes the listeners on all members that fit `client`, or else a client
/// that is as described.
boost::asio::awaitable<result<std::vector<frontend::delivery>>>
explain_config(common::context& call, const http_parts& parts, key_view key,
               const frontend::client_description& client);

/// The other configs of its namespace, and its namesakes in other namespaces.
boost::asio::awaitable<result<std::vector<frontend::neighbor>>>
find_neighbors(common::context& call, const pb::changes::Target& config);

} // namespace muster::nacos
