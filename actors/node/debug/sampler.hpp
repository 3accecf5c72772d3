#pragma once

#include <chrono>
#include <csignal>
#include <cstdint>
#include <ctime>
#include <vector>

#include <sys/types.h>

/// Makes threads of this process record their own call stacks (README.md).
/// Only one thread at a time may use these functions.
namespace muster::debug {

inline constexpr int sampling_signal = SIGPROF;
/// 99 Hz, so that samples do not fall in step with periodic work.
inline constexpr std::chrono::microseconds sampling_period{10'101};

/// Addresses within the active instructions, the innermost first.
using call_stack = std::vector<std::uintptr_t>;

struct stack_sample {
  pid_t thread = 0;
  /// The sampling periods that it stands for, or 0 after `request_stack`.
  std::uint32_t periods = 0;
  call_stack frames;
};

/// Makes a thread record one sample. This interrupts its system call.
bool request_stack(pid_t thread);

/// Removes and returns the recorded samples. About 2,000 can wait, and further
/// ones are dropped.
std::vector<stack_sample> take_samples();

/// While this exists, a thread records a sample after each `sampling_period` of
/// its own CPU time. A sleeping thread is therefore never interrupted.
class cpu_timer {
public:
  explicit cpu_timer(pid_t thread);
  ~cpu_timer();
  cpu_timer(const cpu_timer&) = delete;
  cpu_timer& operator=(const cpu_timer&) = delete;

  bool is_running() const noexcept { return is_running_; }

private:
  timer_t id_{};
  bool is_running_ = false;
};

} // namespace muster::debug
