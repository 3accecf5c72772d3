#pragma once

#include <memory>

#include "protocols/apis/conflux/context.hpp"

namespace muster::conflux {

/// Serves `POST /_config/rewrap`, which re-encrypts the data keys of encrypted
/// configs for key rotation. `shared` is null if the routes are only listed.
common::product rewrap_product(std::shared_ptr<const api_context> shared);

} // namespace muster::conflux
