#pragma once

#include <string>
#include <vector>

#include "tools/musterctl/client/node_client.hpp"
#include "tools/musterctl/cluster/cluster_client.hpp"

/// One login for all members of a cluster.
namespace muster::ctl {

/// The other addresses that may receive a token from `node` (HOST:PORT).
std::vector<std::string> trusted_members(const member_table& members,
                                         const std::string& node);

/// Where the node serves the Conflux API, which accepts the same token. Empty
/// if it does not, or if a port mapping or proxy makes its ports meaningless.
result<std::vector<std::string>> conflux_addresses(const node_client& node);

/// Logs in and saves the token. Returns the other addresses that it is saved
/// for: the members, if the user can list them, and the node's Conflux API.
result<std::vector<std::string>> log_in_and_save(const node_client& node,
                                                 const std::string& user,
                                                 const std::string& password);

/// Adds a hint on how to work without a saved login to the error.
std::unexpected<error> cannot_save_login(const error& why);

} // namespace muster::ctl
