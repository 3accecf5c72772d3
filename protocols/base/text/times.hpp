#pragma once

#include <string>

#include "actors/core/base/clock.hpp"

namespace muster::common {

/// Formats a time as Java does: `2025-09-01T10:00:00.000+00:00`.
std::string iso_time(wall_time when);

} // namespace muster::common
