#include "protocols/base/async/cpu_shortage.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <map>
#include <mutex>
#include <utility>

#include "protocols/base/async/process_threads.hpp"

namespace muster::common {

namespace {

using std::chrono::nanoseconds;
using time_by_thread = std::map<pid_t, nanoseconds>;

/// Returns how long each thread has run or has been ready to run.
time_by_thread read_runnable_times() {
  time_by_thread times;
  for (const auto thread : thread_ids()) {
    nanoseconds::rep running = 0;
    nanoseconds::rep ready = 0;
    if (open_task_file(thread, "schedstat") >> running >> ready)
      times[thread] = nanoseconds{running + ready};
  }
  return times;
}

class shortage_meter {
public:
  bool measure() {
    const std::unique_lock lock(mutex_, std::try_to_lock);
    const auto now = std::chrono::steady_clock::now();
    if (!lock || now < measured_at_ + shortest_interval)
      return is_short_;
    const auto interval = now - std::exchange(measured_at_, now);
    const auto before = std::exchange(times_, read_runnable_times());
    const auto was_saturated = [&](const auto& thread) {
      const auto earlier = before.find(thread.first);
      return earlier != before.end()
             && thread.second - earlier->second >= interval * 3 / 4;
    };
    is_short_ = interval <= longest_interval
                && std::ranges::any_of(times_, was_saturated);
    return is_short_;
  }

private:
  static constexpr std::chrono::milliseconds shortest_interval{190};
  static constexpr std::chrono::seconds longest_interval{3};

  /// It elects the loop that measures, and no loop waits for it. An actor would
  /// answer too late in the very shortage that it has to report.
  std::mutex mutex_;
  std::chrono::steady_clock::time_point measured_at_;
  time_by_thread times_;
  std::atomic<bool> is_short_{false};
};

} // namespace

bool is_short_of_cpu() {
  static shortage_meter meter;
  return meter.measure();
}

} // namespace muster::common
