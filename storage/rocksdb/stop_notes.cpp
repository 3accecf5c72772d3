#include "storage/rocksdb/stop_notes.hpp"

#include <utility>

namespace muster::storage {

void stop_notes::stopped(database which, const error& why, cure needed) {
  {
    const std::lock_guard lock{mutex_};
    if (needed == cure::opening)
      needs_opening_[static_cast<std::size_t>(which)] = true;
    if (at(which))
      return;
    at(which) = why;
  }
  const std::lock_guard lock{listener_mutex_};
  if (listener_)
    listener_(why);
}

void stop_notes::works(database which) {
  const std::lock_guard lock{mutex_};
  at(which).reset();
  needs_opening_[static_cast<std::size_t>(which)] = false;
}

bool stop_notes::needs_opening(database which) const {
  const std::lock_guard lock{mutex_};
  return needs_opening_[static_cast<std::size_t>(which)];
}

std::optional<error> stop_notes::of(database which) const {
  const std::lock_guard lock{mutex_};
  return reasons_[static_cast<std::size_t>(which)];
}

std::optional<error> stop_notes::first() const {
  const std::lock_guard lock{mutex_};
  return reasons_[0] ? reasons_[0] : reasons_[1];
}

void stop_notes::tell(raft::store_health::listener notify) {
  const std::lock_guard lock{listener_mutex_};
  listener_ = std::move(notify);
}

} // namespace muster::storage
