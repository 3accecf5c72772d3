#pragma once

#include <span>

#include <boost/json/value.hpp>

#include "actors/core/base/result.hpp"

namespace muster::validation {

/// Validates all `documents` against the JSON Schema. It does no I/O, can run
/// on any thread, and takes a limited number of steps. `invalid_argument` names
/// the first violations with their locations, or the error in the schema.
/// Numbers in both arguments are normalized in place.
result<void> validate_against_schema(boost::json::value& schema,
                                     std::span<boost::json::value> documents);

} // namespace muster::validation
