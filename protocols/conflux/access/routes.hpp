#pragma once

#include <memory>
#include <vector>

#include "protocols/conflux/door.hpp"

namespace muster::conflux {

/// Log-in, tenants, users, roles and permissions. `shared` is null where routes
/// are only listed.
std::vector<common::product>
access_products(const std::shared_ptr<const door>& shared);

} // namespace muster::conflux
