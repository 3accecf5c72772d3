#pragma once

#include <vector>

#include "protocols/frontend/module/change_source.hpp"

/// Explains which version of a Conflux config a client gets.
namespace muster::conflux {

boost::asio::awaitable<result<std::vector<frontend::delivery>>>
explain_config(common::context& call, const muster::pb::changes::Target& config,
               const frontend::client_description& client);

/// The first 1,000 configs of its tenant, and of its application.
boost::asio::awaitable<result<std::vector<frontend::neighbor>>>
find_neighbors(common::context& call,
               const muster::pb::changes::Target& config);

} // namespace muster::conflux
