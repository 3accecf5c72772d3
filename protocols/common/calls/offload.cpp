#include "protocols/common/calls/offload.hpp"

#include <chrono>
#include <exception>
#include <utility>

#include <boost/asio/execution_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>

#include "protocols/common/calls/run_on_worker.hpp"
#include "protocols/common/calls/wait_for.hpp"
#include "protocols/common/calls/worker_loop.hpp"
#include "protocols/common/limits/limits.hpp"

namespace muster::common {

namespace {

/// Counts the offloaded jobs of one io_context. They do not use up the few
/// places of `run_on_worker`, whose jobs can each hold a large archive.
class offload_queue final : public boost::asio::execution_context::service {
public:
  using key_type = offload_queue;
  [[maybe_unused]] static inline boost::asio::execution_context::id id;

  explicit offload_queue(boost::asio::execution_context& of) : service(of) {}

  permits places{worker_queue_max};

private:
  void shutdown() override {}
};

result<void> run_job_unless_late(const std::function<void()>& job,
                                 std::chrono::steady_clock::time_point latest) {
  if (std::chrono::steady_clock::now() > latest)
    return std::unexpected(workers_overloaded());
  try {
    job();
  } catch (const std::exception& thrown) {
    return fail(errc::internal, thrown.what());
  }
  return {};
}

} // namespace

boost::asio::awaitable<result<void>> offload(std::function<void()> job) {
  const auto here = co_await boost::asio::this_coro::executor;
  auto& loop = boost::asio::query(here, boost::asio::execution::context);
  const held_permit place(boost::asio::use_service<offload_queue>(loop).places);
  if (!place)
    co_return std::unexpected(workers_overloaded());
  auto& thread = *boost::asio::use_service<detail::side_thread>(loop).thread;
  const auto latest = std::chrono::steady_clock::now() + worker_wait_max;
  const auto start = [&thread, &job, latest](auto done) {
    boost::asio::post(thread, [&job, latest, done] {
      done(run_job_unless_late(job, latest));
    });
  };
  co_return co_await wait_for<void>(start);
}

boost::asio::awaitable<result<void>>
offload_if_large(std::size_t input_bytes, std::function<void()> job) {
  if (input_bytes > large_input_bytes)
    co_return co_await offload(std::move(job));
  job();
  co_return result<void>{};
}

} // namespace muster::common
