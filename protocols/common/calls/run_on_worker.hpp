#pragma once

#include <exception>
#include <functional>
#include <optional>

#include <boost/asio/execution_context.hpp>
#include <boost/asio/thread_pool.hpp>

#include "protocols/common/calls/wait_for.hpp"
#include "protocols/common/limits/limits.hpp"

/// Offloads computation that would block an I/O thread's other connections.
namespace muster::common {

namespace detail {

/// Each io_context gets one with its first job. As an Asio service, it ends
/// before the context does, so that no job posts to a destroyed context.
class side_thread final : public boost::asio::execution_context::service {
public:
  using key_type = side_thread;
  static inline boost::asio::execution_context::id id;
  static constexpr std::size_t jobs_max = 64;

  explicit side_thread(boost::asio::execution_context& of) : service(of) {}

  permits jobs{jobs_max};
  std::optional<boost::asio::thread_pool> thread{std::in_place, 1};

private:
  void shutdown() override { thread.reset(); }
};

} // namespace detail

/// Runs `job` on the caller's worker thread and resumes with its result. Fails
/// with `resource_exhausted` if too many jobs are waiting.
template <class T>
boost::asio::awaitable<result<T>>
run_on_worker(std::function<result<T>()> job) {
  namespace asio = boost::asio;
  const auto here = co_await asio::this_coro::executor;
  auto& side = asio::use_service<detail::side_thread>(
      asio::query(here, asio::execution::context));
  const held_permit turn(side.jobs);
  if (!turn)
    co_return fail(errc::resource_exhausted,
                   "too many large documents are being processed; retry later");
  const auto guarded = [&job]() -> result<T> {
    try {
      return job();
    } catch (const std::exception& thrown) {
      return fail(errc::internal, thrown.what());
    }
  };
  const auto start = [&side, &guarded](auto done) {
    asio::post(*side.thread, [&guarded, done] { done(guarded()); });
  };
  co_return co_await wait_for<T>(start);
}

} // namespace muster::common
