#pragma once

#include <atomic>

namespace muster::api {

/// Features that an operator has paused for all services. The front end that
/// follows the stored switches writes them, and the service actors read them.
struct naming_pauses {
  /// Silent clients do not expire while this is set.
  std::atomic<bool> expiry{false};
  /// Notifications to watchers are deferred while this is set.
  std::atomic<bool> pushes{false};
};

/// Returns the process-wide instance.
inline naming_pauses& naming_paused() noexcept {
  static naming_pauses all;
  return all;
}

} // namespace muster::api
