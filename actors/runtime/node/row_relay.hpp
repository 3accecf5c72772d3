#pragma once

#include <functional>
#include <memory>

#include "actors/api/node.hpp"
#include "actors/runtime/node/event_directory.hpp"

namespace muster::runtime {

/// Starts an actor that hands the changed rows of a table to `tell`, and a row
/// without a key when a partition's reader ends: it may have told of less than
/// it did. The actor ends with the value that comes back, which must not
/// outlive `node` and `owners`.
std::shared_ptr<const void>
relay_rows(api::node& node, event_directory& owners, table_id table,
           std::function<void(partition_id, const model::row_changed&)> tell);

} // namespace muster::runtime
