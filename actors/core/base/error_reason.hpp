#pragma once

#include <cstdint>

#include "actors/core/base/result.hpp"

namespace muster {

/// The numbers are stored and sent between nodes, so they are never reused.
enum class error_reason : std::uint16_t {
  none = 0,
};

} // namespace muster
