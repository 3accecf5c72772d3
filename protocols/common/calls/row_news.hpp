#pragma once

#include <functional>
#include <memory>

#include "actors/core/model/apply.hpp"

/// Lets a front end subscribe to row changes.
namespace muster::common {

/// Called serially on an actor's thread, after this node has applied the
/// change. It must not block. A row without a key means that changes may have
/// been missed, so the listener must reload. `record` may be null.
using row_listener =
    std::function<void(partition_id, const model::row_changed&)>;

/// Subscribes to one of a domain's `told_tables`. The listener is called while
/// the returned value lives and possibly a moment longer, so it must own what
/// it uses.
using listen_to_rows =
    std::function<std::shared_ptr<const void>(table_id, row_listener)>;

} // namespace muster::common
