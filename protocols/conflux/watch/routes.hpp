#pragma once

#include <memory>

#include "protocols/conflux/door.hpp"

namespace muster::conflux {

/// `/api/v1/watch`, by server-sent events and by WebSocket. `shared` is null
/// where routes are only listed.
common::product watch_product(std::shared_ptr<const door> shared);

} // namespace muster::conflux
