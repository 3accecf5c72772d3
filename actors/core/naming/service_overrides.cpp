// When the override of an absent instance lapses.
#include <utility>
#include <vector>

#include "actors/core/naming/override_lifetime.hpp"
#include "actors/core/naming/service_core.hpp"

namespace muster::naming {

std::vector<instance_place>
service_core::stale_overrides(steady_time now) const {
  std::vector<instance_place> out;
  for (const auto& [lapses_at, place] : overrides_->away) {
    if (now < lapses_at)
      break;
    out.push_back(place);
  }
  return out;
}

void service_core::track_absent_overrides(steady_time now) {
  auto& all = overrides_.edit();
  for (const auto& place : std::exchange(all.moved, {})) {
    const auto found = all.by_place.find(place);
    if (found == all.by_place.end())
      continue;
    auto& [values, lapses_at] = found->second;
    const bool is_there = is_present(place);
    if (is_there && lapses_at) {
      all.away.erase({*lapses_at, place});
      lapses_at.reset();
    } else if (!is_there && !lapses_at) {
      lapses_at =
          now + override_lifetime(values.keep_seconds, rules_.override_kept);
      all.away.emplace(*lapses_at, place);
    }
  }
  if (all.by_place.empty())
    overrides_.reset();
}

} // namespace muster::naming
