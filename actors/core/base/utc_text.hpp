#pragma once

#include <cstdint>
#include <string>

namespace muster {

/// Formats `2026-01-31T10:00:00.000` in UTC. The caller adds the zone suffix.
std::string utc_text(std::uint64_t unix_ms);
/// `2026-01-31T10:00:00.000Z`
std::string rfc3339_millis(std::uint64_t unix_ms);
/// `2026-01-31T10:00:00Z`
std::string rfc3339_seconds(std::uint64_t unix_ms);

} // namespace muster
