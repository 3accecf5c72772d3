#pragma once

#include <vector>

#include "actors/core/model/apply_step.hpp"
#include "actors/core/model/changes/tables.hpp"

namespace muster::model::changes {

/// Requests, reverts or decides on a change, and makes its write once it is
/// approved. It writes nothing if the outcome is an error.
///
/// A preview passes `to_validate`, and gets the contents there instead of an
/// outcome that asks for their validation.
applied run_operation(const apply_step& step, const wire::Operation& operation,
                      std::vector<pb::policies::Document>* to_validate);

} // namespace muster::model::changes
