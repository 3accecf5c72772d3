#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "actors/core/base/crc32c.hpp"

namespace muster::memquorum::kafka {

struct record {
  std::int32_t partition = 0;
  std::int64_t offset = 0;
  std::int64_t time_ms = -1; ///< -1: it has none
  std::optional<std::string> key, value;

  /// Tells it from what another topic of the same name has at its offset.
  /// Marks are stored: the rule must not change.
  std::uint64_t mark() const {
    const auto sum = crc32c(value ? *value : "", crc32c(key ? *key : ""));
    return static_cast<std::uint64_t>(time_ms) << 32U | sum;
  }
};

} // namespace muster::memquorum::kafka
