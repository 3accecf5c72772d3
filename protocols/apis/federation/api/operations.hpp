#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "protocols/apis/federation/records.hpp"

/// Admin operations on the links between clusters in different datacenters. A
/// namespace's home is the datacenter that owns its configs. Any event loop;
/// the arguments must outlive the call.
namespace muster::federation {

/// Returns a token with which one other cluster can link itself.
async<std::string> make_token(site& here);
/// Links to the cluster that issued the token, and returns its datacenter name.
async<std::string> add_link(site& here, std::string_view token);

/// Accepts the cluster that has replaced a linked one, unless the original
/// still responds. Returns its addresses.
async<std::string> confirm_peer(site& here, const std::string& datacenter);

/// Returns once all config partitions enforce the change.
async<void> change_home_now(site& here, const wire::HomeChange& change);
/// Makes none of the changes if one is malformed or concerns a copy.
async<void> change_exports(site& here, const std::vector<wire::Change>& all);
/// Those of the exported namespaces that do not exist and have no configs.
async<std::vector<std::string>>
unknown_namespaces(site& here, const std::vector<std::string>& spaces);
/// Replaces the configs with those of `datacenter`, however many that removes.
async<void> follow_home(site& here, const std::string& space,
                        const std::string& datacenter);
/// Turns a copy into local configs.
async<void> release_copy(site& here, const std::string& space);
/// Writes the conflict, which must have its content, at its namespace's home.
async<void> apply_at_home(site& here, const wire::Conflict& kept);
/// Makes this cluster the home, once it has all writes of the current one.
async<void> take_over(site& here, const std::string& space);

} // namespace muster::federation
