#include "actors/node/startup_signals.hpp"

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <cstdlib>
#include <mutex>
#include <stop_token>

#include <unistd.h>

#include <spdlog/spdlog.h>

#include "actors/node/settings/logging.hpp"

namespace muster {

namespace {

std::atomic<bool> has_failed{false};

bool is_stop_signal_pending() {
  sigset_t pending;
  return sigpending(&pending) == 0
         && (sigismember(&pending, SIGTERM) == 1
             || sigismember(&pending, SIGINT) == 1);
}

} // namespace

void handle_signals_as_init() {
  if (::getpid() != 1)
    return;
  for (const int each : {SIGTERM, SIGINT})
    std::signal(each, [](int number) { ::_exit(128 + number); });
}

void stop_with_failure() {
  has_failed = true;
  ::kill(::getpid(), SIGTERM);
}

std::jthread exit_if_stopped_during_startup() {
  return std::jthread([](const std::stop_token& stop) {
    std::mutex mutex;
    std::condition_variable_any sleeper;
    std::unique_lock lock(mutex);
    const auto startup_ends_within = [&](std::chrono::milliseconds time) {
      return sleeper.wait_for(lock, stop, time,
                              [&] { return stop.stop_requested(); });
    };
    while (!is_stop_signal_pending())
      if (startup_ends_within(std::chrono::milliseconds(100)))
        return;
    if (startup_ends_within(std::chrono::seconds(3)))
      return;
    if (!has_failed)
      spdlog::info("stopped by a signal during startup");
    logging::flush();
    ::_exit(has_failed ? EXIT_FAILURE : EXIT_SUCCESS);
  });
}

std::jthread exit_if_shutdown_exceeds(std::chrono::seconds limit) {
  return std::jthread([limit](const std::stop_token& stop) {
    std::mutex mutex;
    std::condition_variable_any sleeper;
    std::unique_lock lock(mutex);
    if (sleeper.wait_for(lock, stop, limit,
                         [&] { return stop.stop_requested(); }))
      return;
    spdlog::critical("exiting, because the shutdown has not finished after {} "
                     "s; check whether the disk hangs",
                     limit.count());
    logging::flush();
    ::_exit(EXIT_FAILURE);
  });
}

} // namespace muster
