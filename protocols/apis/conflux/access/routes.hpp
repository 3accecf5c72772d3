#pragma once

#include <memory>
#include <vector>

#include "protocols/apis/conflux/context.hpp"

namespace muster::conflux {

/// Returns the routes for login, tenants, users, roles and permissions.
/// `shared` is null if the routes are only listed.
std::vector<common::product>
access_products(const std::shared_ptr<const api_context>& shared);

} // namespace muster::conflux
