#pragma once

#include <memory>
#include <vector>

#include "protocols/apis/conflux/context.hpp"

namespace muster::conflux {

/// The login, tenant, user, role and permission routes of the Conflux config
/// release API. `shared` is null if the routes are only listed.
std::vector<common::product>
access_products(const std::shared_ptr<const api_context>& shared);

} // namespace muster::conflux
