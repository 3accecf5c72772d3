#pragma once

#include <memory>

#include "protocols/apis/conflux/context.hpp"

namespace muster::conflux {

/// Streams config changes at `/api/v1/watch`, over server-sent events and
/// WebSocket. `shared` is null if the routes are only listed.
common::product watch_product(std::shared_ptr<const api_context> shared);

} // namespace muster::conflux
