#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <utility>

#include <boost/asio/awaitable.hpp>

#include "actors/core/base/result.hpp"

/// Moves a step of an ordinary request from its I/O thread to the worker pool.
namespace muster::common {

/// Parsing more than this can take tens of milliseconds.
inline constexpr std::size_t large_input_bytes = std::size_t{512} << 10U;

/// Runs `job` in the worker pool. The job may use the caller's variables. Jobs
/// queue within the limits of `worker_loop.hpp`; beyond them this fails with
/// `resource_exhausted` and the job has not run. An exception from the job
/// becomes `internal`.
boost::asio::awaitable<result<void>> offload(std::function<void()> job);

/// Offloads `job` if its input is large, and otherwise runs it at once.
boost::asio::awaitable<result<void>>
offload_if_large(std::size_t input_bytes, std::function<void()> job);

/// Like `offload`, for a job that holds a large document or archive. Only a few
/// of these may wait, but they wait for as long as it takes.
boost::asio::awaitable<result<void>>
offload_document(std::function<void()> job);

/// `offload_document` for a job that returns a result.
template <class T>
boost::asio::awaitable<result<T>>
run_on_worker(std::function<result<T>()> job) {
  std::optional<result<T>> made;
  std::function<void()> keep = [&made, &job] { made.emplace(job()); };
  auto ran = co_await offload_document(std::move(keep));
  MUSTER_CO_TRY(ran);
  co_return std::move(*made);
}

} // namespace muster::common
