#pragma once

#include <atomic>

#include "actors/core/base/clock.hpp"
#include "actors/core/fitness/majority_time.hpp"

namespace muster::runtime {

/// The node's clock. Its time of day is the machine's, unless that is far from
/// the time of a majority of the members. One wrong clock therefore neither
/// expires nor misdates anything. It is thread-safe.
class cluster_clock final : public clock {
public:
  explicit cluster_clock(const clock& machine) : machine_(machine) {}

  wall_time wall() const override {
    const auto offset = majority_offset_.load(std::memory_order_relaxed);
    return offset == unknown ? machine_.wall()
                             : fitness::corrected_time(
                                 machine_.wall(), machine_.steady(), offset);
  }
  steady_time steady() const override { return machine_.steady(); }

  /// The uncorrected clock, which members compare.
  const clock& machine() const { return machine_; }
  void follow(milliseconds majority_offset) {
    majority_offset_.store(majority_offset, std::memory_order_relaxed);
  }

private:
  static constexpr auto unknown = milliseconds::min();

  const clock& machine_;
  std::atomic<milliseconds> majority_offset_{unknown};
};

} // namespace muster::runtime
