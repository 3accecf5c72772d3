#pragma once

#include <string>
#include <vector>

#include "protocols/frontend/module/change_source.hpp"

/// Explains which releases of a namespace an Apollo client gets.
namespace muster::apollo {

boost::asio::awaitable<result<std::vector<frontend::delivery>>>
explain_namespace(common::context& call, const pb::changes::Target& config,
                  const frontend::client_description& client);

/// The application's other namespaces, and its namesakes in other environments.
boost::asio::awaitable<result<std::vector<frontend::neighbor>>>
find_neighbors(common::context& call, const pb::changes::Target& config,
               const std::vector<std::string>& envs);

} // namespace muster::apollo
