#include "actors/node/debug/sampler.hpp"

#include <array>
#include <atomic>
#include <cerrno>
#include <csetjmp>
#include <cstddef>
#include <utility>

#include <unistd.h>
#include <unwind.h>

namespace muster::debug {

namespace {

enum class slot_state : std::uint8_t { empty, writing, ready };

struct sample_slot {
  std::atomic<slot_state> state{slot_state::empty};
  pid_t thread = 0;
  std::uint32_t periods = 0;
  std::size_t depth = 0;
  std::array<std::uintptr_t, 64> frames{};
};

/// Static, because a signal can arrive long after it was sent. The pages use no
/// memory before the first sample.
constinit std::array<sample_slot, 2'048> sample_slots;
constinit std::atomic<std::size_t> next_slot{0};

/// Set while this thread walks its stack in the signal handler.
[[gnu::tls_model(
    "initial-exec")]] constinit thread_local sigjmp_buf* volatile walk_exit =
    nullptr;
struct sigaction previous_fault_action {};

_Unwind_Reason_Code add_frame(_Unwind_Context* context, void* target) {
  auto& slot = *static_cast<sample_slot*>(target);
  int was_interrupted = 0;
  const auto address = _Unwind_GetIPInfo(context, &was_interrupted);
  if (address == 0 || slot.depth == slot.frames.size())
    return _URC_END_OF_STACK;
  // The frames before the interrupted one belong to the signal handler.
  constexpr std::size_t handler_frames_max = 8;
  if (was_interrupted != 0 && slot.depth <= handler_frames_max)
    slot.depth = 0;
  slot.frames[slot.depth++] = was_interrupted != 0 ? address : address - 1;
  return _URC_NO_REASON;
}

/// The unwind tables are wrong while an exception is delivered, and in some
/// assembly code. A walk that follows them to a bad address ends there.
void walk_stack(sample_slot& slot) {
  sigjmp_buf exit_point;
  if (sigsetjmp(exit_point, 0) == 0) {
    walk_exit = &exit_point;
    _Unwind_Backtrace(&add_frame, &slot);
  }
  walk_exit = nullptr;
}

void on_fault(int number, siginfo_t* cause, void* /*context*/) {
  if (walk_exit != nullptr)
    siglongjmp(*walk_exit, 1);
  // A real fault happens again on return, and then has its usual effect.
  ::sigaction(number, &previous_fault_action, nullptr);
  if (cause->si_code <= 0)
    ::raise(number);
}

void on_sampling_signal(int /*number*/, siginfo_t* cause, void* /*context*/) {
  auto& slot = sample_slots[next_slot.fetch_add(1) % sample_slots.size()];
  auto expected = slot_state::empty;
  if (!slot.state.compare_exchange_strong(expected, slot_state::writing))
    return;
  const int saved_errno = errno;
  slot.thread = ::gettid();
  slot.periods = cause->si_code == SI_TIMER
                     ? 1 + static_cast<std::uint32_t>(cause->si_overrun)
                     : 0;
  slot.depth = 0;
  walk_stack(slot);
  slot.state = slot_state::ready;
  errno = saved_errno;
}

/// The handlers are never removed, because a late signal would end the process.
void install_handlers() {
  struct sigaction action {};
  ::sigaction(SIGSEGV, nullptr, &action);
  if (action.sa_sigaction == &on_fault)
    return;
  // The unwinder initializes itself on first use, which is not signal-safe.
  sample_slot unused;
  _Unwind_Backtrace(&add_frame, &unused);
  previous_fault_action = std::exchange(action, {});
  action.sa_sigaction = &on_fault;
  action.sa_flags = SA_SIGINFO | SA_NODEFER | SA_ONSTACK;
  ::sigaction(SIGSEGV, &action, nullptr);
  action.sa_sigaction = &on_sampling_signal;
  action.sa_flags = SA_SIGINFO | SA_RESTART;
  ::sigaction(sampling_signal, &action, nullptr);
}

/// What `pthread_getcpuclockid` computes, for a thread that is known only by
/// its kernel ID.
clockid_t cpu_clock_of(pid_t thread) {
  constexpr unsigned scheduled_time_of_thread = 6;
  return static_cast<clockid_t>((~static_cast<unsigned>(thread) << 3U)
                                | scheduled_time_of_thread);
}

} // namespace

bool request_stack(pid_t thread) {
  install_handlers();
  return ::tgkill(::getpid(), thread, sampling_signal) == 0;
}

std::vector<stack_sample> take_samples() {
  std::vector<stack_sample> samples;
  for (auto& slot : sample_slots) {
    if (slot.state != slot_state::ready)
      continue;
    const auto* first = slot.frames.data();
    samples.push_back(
        {slot.thread, slot.periods, call_stack(first, first + slot.depth)});
    slot.state = slot_state::empty;
  }
  return samples;
}

cpu_timer::cpu_timer(pid_t thread) {
  install_handlers();
  sigevent event{};
  event.sigev_notify = SIGEV_THREAD_ID;
  event.sigev_signo = sampling_signal;
  event._sigev_un._tid = thread; // glibc has no public name for this member
  is_running_ = ::timer_create(cpu_clock_of(thread), &event, &id_) == 0;
  const timespec period{0, std::chrono::nanoseconds(sampling_period).count()};
  const itimerspec schedule{period, period};
  if (is_running_)
    ::timer_settime(id_, 0, &schedule, nullptr);
}

cpu_timer::~cpu_timer() {
  if (is_running_)
    ::timer_delete(id_);
}

} // namespace muster::debug
