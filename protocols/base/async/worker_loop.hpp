#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <string_view>

#include <boost/asio/awaitable.hpp>

#include "actors/core/base/result.hpp"

/// Event loops that serve no connections, for coroutines that may compute for
/// long. Each `io_pool` starts its own on first use (`io_pool.cpp`).
namespace muster::common {

/// Rendering more instances or keys than this can take tens of milliseconds.
inline constexpr std::size_t large_list_rows = 2'000;

/// Limits of the queue of one worker loop or worker thread.
inline constexpr std::size_t worker_queue_max = 50'000;
inline constexpr std::chrono::seconds worker_wait_max{30};

/// The error at either limit.
inline error workers_overloaded() {
  return {errc::resource_exhausted,
          "too many expensive requests are waiting; retry later"};
}

/// Runs `task` on the least busy worker loop, and continues on the caller's
/// thread. The task may use the caller's variables and `ask` actors, but not
/// the caller's timers, inboxes or connection. Its exceptions reach the caller.
/// After `workers_overloaded()` the task has not run.
///
/// The task runs on the caller's thread if that is a worker loop already, or if
/// no worker loop can be started.
///
/// Client addresses get equal shares of a loop's time. The tasks without an
/// address share one.
boost::asio::awaitable<result<void>>
run_in_worker_loop(std::function<boost::asio::awaitable<void>()> task,
                   std::string_view address = {});

} // namespace muster::common
