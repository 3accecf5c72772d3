#pragma once

#include <span>

#include <boost/json/value.hpp>

#include "actors/core/base/result.hpp"

namespace muster::conflux {

/// Whether all of `documents` fit the JSON Schema. Pure, any thread, and done
/// in a bounded number of steps. `invalid_argument` names the first faults with
/// their places, or what is wrong with the schema. The numbers of both are
/// rewritten in one form.
result<void> fit_schema(boost::json::value& schema,
                        std::span<boost::json::value> documents);

} // namespace muster::conflux
