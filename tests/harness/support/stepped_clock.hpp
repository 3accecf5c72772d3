#pragma once

#include <atomic>
#include <cstdint>

#include "actors/core/base/clock.hpp"

namespace muster::test {

/// Stands still until a test says that time has passed. Any thread.
class stepped_clock final : public clock {
public:
  wall_time wall() const override {
    return wall_time{milliseconds{1'700'000'000'000 + gone_ms_}};
  }
  steady_time steady() const override {
    return steady_time{milliseconds{1'000'000 + gone_ms_}};
  }
  void pass(milliseconds time) { gone_ms_ += time.count(); }

private:
  std::atomic<std::int64_t> gone_ms_{0};
};

} // namespace muster::test
