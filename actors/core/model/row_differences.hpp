#pragma once

#include <functional>
#include <string>

#include "actors/core/model/state_view.hpp"

namespace muster::model {

/// Calls `visit(key, old value, new value)` in key order for each row of a
/// table that differs. A missing value is null. Only a batch of rows is in
/// memory at a time. Throws only `state_error`.
void visit_row_differences(
    const state_reader& before, const state_reader& after, table_id table,
    const std::function<void(const std::string& key, const std::string* was,
                             const std::string* is)>& visit);

} // namespace muster::model
