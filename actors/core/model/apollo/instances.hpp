#pragma once

#include <cstdint>

#include "actors/core/model/apollo/tables.hpp"

/// Which Apollo clients (instances) have read which config namespace.
namespace muster::model::apollo {

/// Counts the instances that recently read a release of the namespace or branch
/// at `place`.
std::uint64_t count_instances(const state_reader& state,
                              const ap::Place& place);

} // namespace muster::model::apollo
