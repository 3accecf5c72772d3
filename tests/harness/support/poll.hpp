#pragma once

#include <chrono>
#include <cstdlib>
#include <thread>

namespace muster::test {

// GCC says it with a macro, clang if asked.
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
inline constexpr bool is_sanitized = true;
#elif defined(__has_feature)
inline constexpr bool is_sanitized =
    __has_feature(address_sanitizer) || __has_feature(thread_sanitizer);
#else
inline constexpr bool is_sanitized = false;
#endif

/// The ARM64 suite sets this variable for qemu-user.
inline bool is_emulated() {
  return std::getenv("QEMU_CPU") != nullptr;
}

/// By how much the times of tests on real threads are stretched: a sanitized
/// program does the same work several times slower.
inline constexpr int slowness = is_sanitized ? 2 : 1;

/// Short against what is waited for, long enough to leave the machine to it.
inline constexpr std::chrono::milliseconds poll_every{2};

/// Looks again and again whether `condition` holds, for what tells nobody when
/// it changes. False if it does not hold within `at_most`.
template <class F>
bool poll_until(F&& condition, std::chrono::milliseconds at_most) {
  const auto end = std::chrono::steady_clock::now() + at_most;
  while (!condition()) {
    if (std::chrono::steady_clock::now() >= end)
      return false;
    std::this_thread::sleep_for(poll_every);
  }
  return true;
}

} // namespace muster::test
