#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "actors/core/base/crc32c.hpp"

namespace muster::kafka {

/// A message read from a Kafka topic.
struct record {
  std::int32_t partition = 0;
  std::int64_t offset = 0;
  std::int64_t time_ms = -1; ///< -1 if the record has no timestamp
  std::optional<std::string> key, value;

  /// Distinguishes the record from the one at the same offset in a recreated
  /// topic. Marks are stored, so this formula must not change.
  std::uint64_t mark() const {
    const auto sum = crc32c(value ? *value : "", crc32c(key ? *key : ""));
    return static_cast<std::uint64_t>(time_ms) << 32U | sum;
  }
};

} // namespace muster::kafka
