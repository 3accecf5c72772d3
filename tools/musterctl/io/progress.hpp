#pragma once

#include <chrono>
#include <cstdio>
#include <future>
#include <string>

namespace muster::ctl {

/// Runs `work` on another thread and prints `state()` to standard error every
/// second. Work that takes less than a second prints nothing.
template <class State, class Work>
auto with_progress(State state, Work work) {
  using std::chrono::seconds;
  using std::chrono::steady_clock;
  const auto began = steady_clock::now();
  auto running = std::async(std::launch::async, std::move(work));
  while (running.wait_for(seconds{1}) != std::future_status::ready) {
    const std::string text = state();
    const auto passed =
        std::chrono::floor<seconds>(steady_clock::now() - began);
    std::fprintf(stderr, "%s (%ld s)\n", text.c_str(), passed.count());
  }
  return running.get();
}

} // namespace muster::ctl
