#pragma once

#include <functional>
#include <mutex>
#include <optional>
#include <utility>

#include "actors/core/raft/store_health.hpp"

namespace muster::test {

/// Reports on request that the stores have stopped, or work again.
class stopping_stores final : public raft::store_health {
public:
  std::optional<error> failure() const override {
    const std::lock_guard lock(mutex_);
    return why_;
  }
  void when_stopped(listener notify) override {
    const std::lock_guard lock(listener_mutex_);
    listener_ = std::move(notify);
  }
  result<void> recover() override {
    const std::lock_guard lock(mutex_);
    ++attempts_;
    if (repaired_)
      why_.reset();
    return why_ ? result<void>{std::unexpected(*why_)} : result<void>{};
  }

  void stop(error why) {
    {
      const std::lock_guard lock(mutex_);
      why_ = why;
      repaired_ = false;
      attempts_ = 0;
    }
    const std::lock_guard lock(listener_mutex_);
    if (listener_)
      listener_(why);
  }
  void repair() {
    const std::lock_guard lock(mutex_);
    repaired_ = true;
  }
  int attempts() const {
    const std::lock_guard lock(mutex_);
    return attempts_;
  }

private:
  mutable std::mutex mutex_;
  std::optional<error> why_;
  bool repaired_ = false;
  int attempts_ = 0;
  std::mutex listener_mutex_;
  listener listener_;
};

} // namespace muster::test
