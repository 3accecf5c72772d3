#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>

#include "actors/core/base/clock.hpp"

/// Rate limits for pushing instance lists, so that a large service cannot
/// overload the node. A push contains all instances that its subscriber has
/// selected, so one change can cost instances times subscribers.
namespace muster::watch {

/// How often the remaining subscribers of a paced push get a newer view. Each
/// view is rendered once and stays in memory until they have the next.
inline constexpr milliseconds paced_view_period{500};
/// From this size on, a client gets the next list only after it has
/// acknowledged the previous one.
inline constexpr std::size_t large_list_instances = 256;

/// A token bucket for the bytes that one service pushes.
///
/// The service reserves an estimate for each watcher that it notifies. The
/// watcher returns that and pays for what it really sends, which may be a small
/// part of the list or nothing. A watcher that cannot tell keeps the estimate.
class push_budget {
public:
  /// What the pace allows in this time is sent at once.
  static constexpr milliseconds burst{50};

  push_budget(std::uint64_t bytes_per_second, steady_time now)
      : bytes_per_ms_(static_cast<std::int64_t>(bytes_per_second / 1'000)),
        balance_(capacity()), refilled_(now) {}

  // Any thread calls these two.

  void release(std::size_t reserved) noexcept {
    balance_ += static_cast<std::int64_t>(reserved);
  }
  void pay(std::size_t bytes) noexcept {
    balance_ -= static_cast<std::int64_t>(bytes);
    if (bytes > largest_.load())
      largest_ = bytes; // a lost race only makes the next estimate lower
  }

  // Only the service calls the rest.

  /// The bytes to reserve for each watcher of a list. The previous push shows
  /// whether the instances are larger than usual.
  std::size_t next_estimate(std::size_t instances) noexcept {
    constexpr std::size_t usual_instance_bytes = 300;
    return std::max(std::max<std::size_t>(instances, 1) * usual_instance_bytes,
                    largest_.exchange(0));
  }

  /// How many watchers can be notified now. Any credit is enough for one.
  std::size_t affordable(std::size_t estimate, steady_time now) noexcept {
    constexpr milliseconds no_overflow{3'600'000};
    const auto earned =
        std::min(now - refilled_, no_overflow).count() * bytes_per_ms_;
    refilled_ = now;
    const auto added = std::min(earned, capacity() - balance_.load());
    const auto balance = balance_ += added;
    if (balance <= 0)
      return 0;
    return std::max<std::size_t>(1,
                                 static_cast<std::size_t>(balance) / estimate);
  }
  void reserve(std::size_t bytes) noexcept {
    balance_ -= static_cast<std::int64_t>(bytes);
  }

private:
  std::int64_t capacity() const noexcept {
    return bytes_per_ms_ * burst.count();
  }

  const std::int64_t bytes_per_ms_;
  std::atomic<std::int64_t> balance_;
  std::atomic<std::size_t> largest_{0};
  steady_time refilled_;
};

} // namespace muster::watch
