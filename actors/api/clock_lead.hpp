#pragma once

#include <algorithm>
#include <atomic>
#include <map>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/ids.hpp"

namespace muster::api {

/// How far the fastest clock among the members is ahead of this node's. Times
/// that clients compare across nodes must allow for it. The membership actor
/// writes it, and any thread can read it.
inline std::atomic<milliseconds>& clock_lead() noexcept {
  static std::atomic<milliseconds> lead{milliseconds{0}};
  return lead;
}

/// Computes that from the members' offsets. Members that are down count too,
/// because their clients are the ones that arrive here.
inline milliseconds
largest_clock_lead(const std::map<node_id, milliseconds>& offsets) {
  // Each member stays within 5 s of the majority, or uses the majority's time.
  constexpr milliseconds lead_max{10'000};
  milliseconds lead{0};
  for (const auto& [member, offset] : offsets)
    if (offset <= lead_max)
      lead = std::max(lead, offset);
  return lead;
}

} // namespace muster::api
