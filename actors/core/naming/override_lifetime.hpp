#pragma once

#include <chrono>
#include <cstdint>

#include "actors/core/base/clock.hpp"

/// How long an operator's override outlives its instance. Pure.
namespace muster::naming {

inline constexpr std::uint32_t keep_seconds_max = 365 * 86'400;

/// `keep_seconds` is what the operator has asked for, or 0.
constexpr milliseconds override_lifetime(std::uint32_t keep_seconds,
                                         milliseconds by_default) {
  return keep_seconds == 0 ? by_default
                           : milliseconds(std::chrono::seconds(keep_seconds));
}

} // namespace muster::naming
