#pragma once

#include <atomic>

namespace muster::api {

/// Service discovery features that an operator has paused for all services. A
/// front end sets them from the stored switches; service actors read them.
struct naming_pauses {
  /// Silent clients do not expire while this is set.
  std::atomic<bool> expiry{false};
  /// Notifications to watchers are deferred while this is set.
  std::atomic<bool> pushes{false};
};

inline naming_pauses& naming_paused() noexcept {
  static naming_pauses all;
  return all;
}

} // namespace muster::api
