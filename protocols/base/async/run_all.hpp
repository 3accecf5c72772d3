#pragma once

#include <algorithm>
#include <cstddef>
#include <exception>
#include <functional>
#include <tuple>
#include <utility>
#include <vector>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/this_coro.hpp>

#include "actors/core/base/result.hpp"
#include "protocols/base/async/wait_for.hpp"

namespace muster::common {

/// Limits of the writes that one request has in flight. They share syncs and
/// messages between nodes, and leave room in the queues for other writers.
inline constexpr std::size_t in_flight_writes_max = 256;
inline constexpr std::size_t in_flight_write_bytes_max = std::size_t{1} << 20U;

using numbered_step =
    std::function<boost::asio::awaitable<result<void>>(std::size_t)>;

/// Starts steps 0 to `count - 1` in order on the caller's thread, and waits for
/// all of them. `step` must outlive the call.
inline boost::asio::awaitable<std::vector<result<void>>>
run_all(std::size_t count, const numbered_step& step) {
  std::vector<result<void>> out(count);
  if (count == 0)
    co_return out;
  const auto here = co_await boost::asio::this_coro::executor;
  auto left = count;
  const auto start = [&](auto done) {
    for (std::size_t i = 0; i < count; ++i)
      boost::asio::co_spawn(
          here, step(i),
          [&out, &left, i, done](const std::exception_ptr& thrown,
                                 result<void> got) {
            if (thrown)
              got = fail(errc::internal, "an exception was thrown");
            out[i] = std::move(got);
            if (--left == 0)
              done(true);
          });
  };
  std::ignore = co_await wait_for<bool>(start);
  co_return out;
}

/// Like `run_all`, with at most `width` steps in flight. After the first
/// failure, it starts no further step and returns that failure.
inline boost::asio::awaitable<result<void>>
run_limited(std::size_t count, std::size_t width, const numbered_step& step) {
  std::size_t next = 0;
  const numbered_step lane =
      [&](std::size_t) -> boost::asio::awaitable<result<void>> {
    result<void> done;
    while (done && next < count)
      done = co_await step(next++);
    next = count;
    co_return done;
  };
  const auto lanes = co_await run_all(std::min(count, width), lane);
  for (const auto& done : lanes)
    MUSTER_CO_TRY(done);
  co_return result<void>();
}

} // namespace muster::common
