#pragma once

#include <functional>
#include <memory>

#include "actors/api/node.hpp"
#include "actors/runtime/node/event_directory.hpp"

namespace muster::runtime {

/// Starts an actor that passes a table's changed rows to `tell`. It passes a
/// row without a key when a partition's reader ends, because changes may have
/// been missed. Destroying the returned value stops the actor. That value must
/// not outlive `node` and `owners`.
std::shared_ptr<const void>
relay_rows(api::node& node, event_directory& owners, table_id table,
           std::function<void(partition_id, const model::row_changed&)> tell);

} // namespace muster::runtime
