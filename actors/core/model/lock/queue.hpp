#pragma once

#include <string>
#include <string_view>

#include "actors/core/model/lock/domain.hpp"

namespace muster::model {

/// Changes the wait queue of one lock while a command is applied. The queue
/// lists exactly the lock's waiter rows, and an empty queue has no row.
class lock_queue {
public:
  /// `lock` is the key of the lock's row, which need not exist.
  lock_queue(state_writer& state, std::string lock);

  /// Whether nobody waits ahead of that owner.
  bool admits(std::string_view owner) const;
  /// Appends the owner, or renews it in its place if it waits already.
  applied join(const apply_step& step, const pb::LockChange& change);
  /// Removes the owner if it waits.
  void leave(std::string_view owner);
  /// If the lock is free, sets `is_next` in the row of the first waiter. A
  /// waiter watches only its own row, so a release wakes no others.
  void mark_next();

private:
  pb::LockRecord first_waiter() const;

  state_writer& state_;
  const std::string lock_;
  pb::LockQueue queue_;
};

} // namespace muster::model
