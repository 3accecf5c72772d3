#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>

#include "actors/core/base/clock.hpp"

/// A push contains all instances of a service, so one change costs instances
/// times subscribers. These rules keep a large service from using up the node.
namespace muster::watch {

/// A change that sends at most this many instances in total is pushed at once.
inline constexpr std::size_t unpaced_instances_max = 50'000;
/// A larger one is sent in slices of this many instances, or about 1.5 MB.
inline constexpr std::size_t slice_instances = 5'000;
inline constexpr milliseconds slice_period{5};
/// How often the remaining subscribers of a paced push get a newer view. Each
/// view is rendered once and stays in memory until they have the next.
inline constexpr milliseconds paced_view_period{500};
/// From this size on, a client gets the next list only after it has
/// acknowledged the previous one.
inline constexpr std::size_t large_list_instances = 256;

struct push_pace {
  std::size_t subscribers = 0; ///< in one slice
  milliseconds pause{};        ///< after each slice
};

/// Returns nothing if all subscribers can be notified at once.
constexpr std::optional<push_pace> pace_of(std::size_t instances,
                                           std::size_t subscribers) {
  if (instances * subscribers <= unpaced_instances_max)
    return std::nullopt;
  const auto in_slice = std::max<std::size_t>(1, slice_instances / instances);
  const auto periods = std::max<std::size_t>(1, instances / slice_instances);
  return push_pace{in_slice,
                   slice_period * static_cast<milliseconds::rep>(periods)};
}

} // namespace muster::watch
