#pragma once

#include <atomic>
#include <cstddef>
#include <future>

#include "actors/core/base/clock.hpp"

namespace muster::common {

/// Counts connections or watchers, so that a stopping server can wait until
/// they are gone. Any thread may enter and leave.
class drain_count {
public:
  void enter() noexcept { ++size_; }
  void leave() {
    if (--size_ == 0 && is_awaited_ && !was_emptied_.exchange(true))
      emptied_.set_value();
  }
  std::size_t size() const noexcept { return size_; }

  /// Blocks until the count is zero, and returns false on timeout. It is meant
  /// for shutdown: once a wait has seen the last one leave, later waits return
  /// at once. Do not call it on an event loop.
  bool wait_empty(milliseconds at_most) {
    if (size_ == 0)
      return true;
    is_awaited_ = true;
    // The last one may have left before it could see the flag.
    return size_ == 0 || empty_.wait_for(at_most) == std::future_status::ready;
  }

private:
  std::atomic<std::size_t> size_{0};
  std::atomic<bool> is_awaited_{false};
  std::atomic<bool> was_emptied_{false};
  std::promise<void> emptied_;
  const std::future<void> empty_ = emptied_.get_future();
};

} // namespace muster::common
