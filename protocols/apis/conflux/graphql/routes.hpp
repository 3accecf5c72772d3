#pragma once

#include <memory>

#include "protocols/apis/conflux/context.hpp"

namespace muster::conflux {

/// Serves `/api/v1/graphql` of the Conflux config release API. `shared` is null
/// if the routes are only listed.
common::product graphql_product(std::shared_ptr<const api_context> shared);

} // namespace muster::conflux
