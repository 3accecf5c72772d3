#pragma once

#include "actors/core/model/state_view.hpp"
#include "muster/query.pb.h"

namespace muster::model {

/// Runs a query on a partition's tables. The caller sets `read_at`. Returns
/// false if no domain handles this kind of query. The result depends only on
/// the reader's state. Throws only `state_error`.
bool answer(const state_reader& state, const pb::Query& query,
            pb::Answer& output);

} // namespace muster::model
