#pragma once

#include <functional>
#include <memory>

#include "actors/core/model/apply.hpp"

/// How a front-end hears of rows that change.
namespace muster::common {

/// Called on an actor's thread, one call after the other, once this node has
/// applied the change; must not block. A row without a key says that changes
/// may have gone untold: read anew. `record` may be null.
using row_listener =
    std::function<void(partition_id, const model::row_changed&)>;

/// For one of a domain's `told_tables`. The listener is told while the value
/// that comes back lives, and maybe a moment longer: it owns what it uses.
using listen_to_rows =
    std::function<std::shared_ptr<const void>(table_id, row_listener)>;

} // namespace muster::common
