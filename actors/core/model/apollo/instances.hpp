#pragma once

#include <cstdint>

#include "actors/core/model/apollo/tables.hpp"

/// Which clients have read which namespace.
namespace muster::model::apollo {

/// How many have lately read a release of that namespace; of a branch, if the
/// place is one.
std::uint64_t count_instances(const state_reader& state,
                              const ap::Place& place);

} // namespace muster::model::apollo
