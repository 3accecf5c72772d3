#pragma once

#include <atomic>

namespace muster::api {

/// What an operator has switched off for all services. Written by the front-end
/// that follows the stored switches, read by the services' actors.
struct naming_pauses {
  /// The time of silent clients does not run.
  std::atomic<bool> expiry{false};
  /// Watchers are told of changes only afterwards.
  std::atomic<bool> pushes{false};
};

/// Those of this process.
inline naming_pauses& naming_paused() noexcept {
  static naming_pauses all;
  return all;
}

} // namespace muster::api
