#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "muster/catalog.pb.h"

namespace muster::consul::checks {

inline constexpr auto passing = pb::CheckRecord::PASSING;
inline constexpr auto warning = pb::CheckRecord::WARNING;
inline constexpr auto critical = pb::CheckRecord::CRITICAL;

/// The result of one run of a Consul health check.
struct finding {
  pb::CheckRecord::Status status = critical;
  std::string output; ///< any bytes
  /// Of a failed probe in a cluster: the address of the member that ran it, and
  /// then those of the members that confirmed it.
  std::vector<std::string> observers = {};
};

/// Returns how many bytes of a target's output are kept.
inline std::size_t check_output_limit(const pb::Probe& of) {
  constexpr std::uint32_t usual = 4U << 10;
  constexpr std::uint32_t most = 64U << 10;
  return of.output_bytes_max() == 0 ? usual
                                    : std::min(of.output_bytes_max(), most);
}

/// Caps the duration at ten years, so that time arithmetic cannot overflow.
inline milliseconds span_of(std::uint64_t ms) {
  constexpr std::uint64_t most = 3650ULL * 24 * 3600 * 1000;
  return milliseconds(std::min(ms, most));
}

} // namespace muster::consul::checks
