#include "protocols/base/async/offload.hpp"

#include <chrono>
#include <cstdint>
#include <exception>
#include <optional>
#include <utility>

#include <boost/asio/execution_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/thread_pool.hpp>

#include "protocols/base/async/wait_for.hpp"
#include "protocols/base/async/worker_loop.hpp"
#include "protocols/base/limits/limits.hpp"

namespace muster::common {

namespace {

/// Each io_context gets one with its first job. As an Asio service, it ends
/// before the context does, so that no job posts to a destroyed context.
class offload_thread final : public boost::asio::execution_context::service {
public:
  using key_type = offload_thread;
  [[maybe_unused]] static inline boost::asio::execution_context::id id;
  static constexpr std::size_t documents_max = 64;

  explicit offload_thread(boost::asio::execution_context& of) : service(of) {}

  permits steps{worker_queue_max};
  permits documents{documents_max};
  std::optional<boost::asio::thread_pool> thread{std::in_place, 1};

private:
  void shutdown() override { thread.reset(); }
};

enum class offload_kind : std::uint8_t { step, document };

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

boost::asio::awaitable<result<void>> run_offloaded(std::function<void()> job,
                                                   offload_kind kind) {
  const auto here = co_await boost::asio::this_coro::executor;
  auto& worker = boost::asio::use_service<offload_thread>(
      boost::asio::query(here, boost::asio::execution::context));
  const bool is_step = kind == offload_kind::step;
  const held_permit place(is_step ? worker.steps : worker.documents);
  if (!place && is_step)
    co_return std::unexpected(workers_overloaded());
  if (!place)
    co_return fail(errc::resource_exhausted,
                   "too many large documents are being processed; retry later");
  auto latest = std::chrono::steady_clock::time_point::max();
  if (is_step)
    latest = std::chrono::steady_clock::now() + worker_wait_max;
  const auto start = [&worker, &job, latest](auto done) {
    boost::asio::post(*worker.thread, [&job, latest, done] {
      done(run_job_unless_late(job, latest));
    });
  };
  co_return co_await wait_for<void>(start);
}

} // namespace

boost::asio::awaitable<result<void>> offload(std::function<void()> job) {
  return run_offloaded(std::move(job), offload_kind::step);
}

boost::asio::awaitable<result<void>>
offload_document(std::function<void()> job) {
  return run_offloaded(std::move(job), offload_kind::document);
}

boost::asio::awaitable<result<void>>
offload_if_large(std::size_t input_bytes, std::function<void()> job) {
  if (input_bytes > large_input_bytes)
    co_return co_await offload(std::move(job));
  job();
  co_return result<void>{};
}

} // namespace muster::common
