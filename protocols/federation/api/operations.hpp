#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "protocols/federation/records.hpp"

/// What an operator does with links and homes. Any event loop; the arguments
/// must outlive the call.
namespace muster::federation {

/// Returns a token with which one other cluster can link itself.
async<std::string> make_token(site& here);
/// Returns the name of the datacenter.
async<std::string> add_link(site& here, std::string_view token);

/// Returns once all config partitions enforce the change.
async<void> change_home_now(site& here, const wire::HomeChange& change);
/// Makes none of the changes if one is malformed or concerns a copy.
async<void> change_exports(site& here, const std::vector<wire::Change>& all);
/// Makes this cluster the home, once it has all writes of the current one.
async<void> take_over(site& here, const std::string& space);

} // namespace muster::federation
