#include "actors/node/debug/threads.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include <fcntl.h>
#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <fmt/format.h>

#include "actors/core/base/text.hpp"
#include "protocols/base/async/process_threads.hpp"

namespace muster::debug {

namespace {

using common::open_task_file;

std::uint64_t parse_hex(const std::string& digits) {
  return std::strtoull(digits.c_str(), nullptr, 16);
}

thread_state read_state(pid_t id) {
  thread_state thread{.id = id, .name = {}, .state = {}};
  auto status = open_task_file(id, "status");
  for (std::string line; std::getline(status, line);) {
    const auto value = line.substr(line.find('\t') + 1);
    if (line.starts_with("Name:"))
      thread.name = value;
    else if (line.starts_with("State:"))
      thread.state = value;
    else if (line.starts_with("SigBlk:"))
      thread.blocks_sampling =
          ((parse_hex(value) >> (sampling_signal - 1)) & 1U) != 0;
  }
  return thread;
}

struct blocked_call {
  long number = 0; ///< -1 in a page fault
  std::uintptr_t stack_pointer = 0;
  std::uintptr_t instruction = 0;
};

/// Nothing if the thread is running, or if the kernel does not say.
std::optional<blocked_call> read_blocked_call(pid_t thread) {
  auto file = open_task_file(thread, "syscall");
  const std::vector<std::string> words(std::istream_iterator<std::string>(file),
                                       {});
  if (words.size() < 3)
    return std::nullopt;
  return blocked_call{parse_number<long>(words.front()).value_or(-1),
                      parse_hex(words[words.size() - 2]),
                      parse_hex(words.back())};
}

/// The waits of locks, event loops and the main thread, which all resume after
/// a signal. The caller of another one, such as `poll`, might fail.
bool resumes_after_signal(const blocked_call& call) {
#ifdef SYS_epoll_wait
  if (call.number == SYS_epoll_wait)
    return true;
#endif
  return call.number == SYS_futex || call.number == SYS_epoll_pwait
         || call.number == SYS_rt_sigtimedwait;
}

/// Reads through `/proc`, which fails instead of crashing if the stack is gone.
call_stack scan_stack(const blocked_call& call, const code_map& code) {
  constexpr std::size_t frames_max = 64;
  std::vector<std::uintptr_t> words(4'096);
  ssize_t bytes = 0;
  if (const int memory = ::open("/proc/self/mem", O_RDONLY | O_CLOEXEC);
      memory >= 0) {
    bytes = ::pread(memory, words.data(), words.size() * sizeof words[0],
                    static_cast<off_t>(call.stack_pointer));
    ::close(memory);
  }
  words.resize(static_cast<std::size_t>(std::max<ssize_t>(bytes, 0))
               / sizeof words[0]);
  call_stack frames{call.instruction - 1};
  for (const auto word : words)
    if (frames.size() < frames_max && code.find(word) != nullptr)
      frames.push_back(word - 1);
  return frames;
}

/// `pending` has the stacks that were requested, by thread.
void receive_stacks(std::map<pid_t, call_stack*> pending) {
  constexpr int poll_interval_ms = 10;
  const auto deadline =
      std::chrono::steady_clock::now() + std::chrono::seconds(1);
  while (!pending.empty() && std::chrono::steady_clock::now() < deadline) {
    ::poll(nullptr, 0, poll_interval_ms);
    for (auto& sample : take_samples())
      if (const auto request = pending.extract(sample.thread))
        *request.mapped() = std::move(sample.frames);
  }
}

} // namespace

std::vector<thread_state> list_threads() {
  constexpr std::size_t threads_max = 1'000;
  std::vector<thread_state> threads;
  for (const auto id : common::thread_ids())
    if (id != ::gettid() && threads.size() < threads_max)
      threads.push_back(read_state(id));
  return threads;
}

std::vector<thread_stack> collect_stacks(const code_map& code) {
  std::vector<thread_stack> stacks;
  for (auto& thread : list_threads())
    stacks.emplace_back().thread = std::move(thread);
  take_samples(); // late responses to earlier signals
  std::map<pid_t, call_stack*> pending;
  for (auto& stack : stacks) {
    const auto& thread = stack.thread;
    open_task_file(thread.id, "wchan") >> stack.kernel_function;
    const auto call = read_blocked_call(thread.id);
    if (!thread.blocks_sampling && (!call || resumes_after_signal(*call))
        && request_stack(thread.id))
      pending.emplace(thread.id, &stack.frames);
  }
  receive_stacks(std::move(pending));
  for (auto& stack : stacks) {
    if (!stack.frames.empty())
      continue;
    if (const auto call = read_blocked_call(stack.thread.id)) {
      stack.frames = scan_stack(*call, code);
      stack.is_scanned = true;
    }
  }
  return stacks;
}

std::string stacks_text(const std::vector<thread_stack>& stacks,
                        const code_map& code, const function_names& names) {
  std::string text;
  for (const auto& stack : stacks) {
    const auto& thread = stack.thread;
    text += fmt::format("thread {} \"{}\": {}", thread.id, thread.name,
                        thread.state);
    if (!stack.kernel_function.empty() && stack.kernel_function != "0")
      text.append(" in ").append(stack.kernel_function);
    text += '\n';
    if (stack.frames.empty())
      text += "  (the thread did not report its stack)\n";
    if (stack.is_scanned)
      text += "  (scanned: some of these calls have already returned)\n";
    for (const auto address : stack.frames) {
      text.append("  ").append(code.location_of(address));
      if (const auto name = names.find(address);
          name != names.end() && !name->second.empty())
        text.append(" ").append(name->second);
      text += '\n';
    }
    text += '\n';
  }
  return text;
}

} // namespace muster::debug
