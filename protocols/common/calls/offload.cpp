#include "protocols/common/calls/offload.hpp"

#include <chrono>
#include <utility>

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "protocols/common/calls/aside.hpp"

namespace muster::common {

boost::asio::awaitable<result<void>> offload(std::function<void()> job) {
  constexpr std::chrono::milliseconds retry_interval{20};
  constexpr unsigned attempts_max = 250;
  const auto here = co_await boost::asio::this_coro::executor;
  for (unsigned attempt = 0; attempt < attempts_max; ++attempt) {
    std::function<result<bool>()> queued = [&job]() -> result<bool> {
      job();
      return true;
    };
    auto done = co_await aside(std::move(queued));
    if (done)
      co_return result<void>{};
    if (done.error().code != errc::resource_exhausted)
      co_return std::unexpected(std::move(done.error()));
    boost::asio::steady_timer pause(here, retry_interval);
    co_await pause.async_wait(boost::asio::use_awaitable);
  }
  co_return fail(errc::resource_exhausted,
                 "too many expensive requests are waiting; retry later");
}

boost::asio::awaitable<result<void>>
offload_if_large(std::size_t input_bytes, std::function<void()> job) {
  if (input_bytes > large_input_bytes)
    co_return co_await offload(std::move(job));
  job();
  co_return result<void>{};
}

} // namespace muster::common
