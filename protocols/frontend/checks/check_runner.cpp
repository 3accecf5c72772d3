#include "protocols/frontend/checks/check_runner.hpp"

#include <algorithm>
#include <exception>
#include <utility>

#include <boost/asio/post.hpp>
#include <spdlog/spdlog.h>

#include "actors/api/node.hpp"
#include "protocols/base/async/io_pool.hpp"

namespace muster::frontend {

namespace {

using boost::asio::awaitable;
using outbound::failure;

/// Batches the results of probes into few steps and few proposals.
constexpr milliseconds check_step_spacing{50};
/// Limits how late a change of the members or of the leader is noticed.
constexpr milliseconds check_step_interval{500};

} // namespace

check_runner::check_runner(job_context context, std::string name,
                           std::vector<table_id> tables,
                           witness_settings witnesses)
    : context_(context), thread_(context.pool.next()),
      clock_(context.node.time().steady()), witnesses_(std::move(witnesses)),
      job_(context, {.name = std::move(name),
                     .tables = std::move(tables),
                     .timing = {.interval = check_step_interval,
                                .spacing = check_step_spacing},
                     .state = api::runs_while::open}) {}

void check_runner::start() {
  job_.start([weak = weak_from_this()](
                 job_round& round) { return run_round(weak, round); },
             thread_);
}

void check_runner::stop() {
  job_.stop();
  poster()([this] { cancel_confirmations(); });
}

awaitable<bool> check_runner::run_round(std::weak_ptr<check_runner> weak,
                                        job_round& round) {
  const auto self = weak.lock();
  if (!self)
    co_return true;
  self->stop_ = round.stop_token();
  const auto started = self->now();
  self->step_confirmation();
  self->start_witness_probes();
  const auto next =
      self->step({self->clock_.take_outage(), round.rows_changed()});
  if (next.next_due != checks::never)
    round.wake_after(std::clamp(next.next_due - started, milliseconds{0},
                                check_step_interval));
  if (next.has_timers || self->running_tasks_ > 0)
    round.wake_after(checks::active_clock::read_every);
  else
    self->clock_.idle();
  co_return true;
}

steady_time check_runner::now() {
  return clock_.read(node().time().steady());
}

void check_runner::spawn(std::function<awaitable<void>()> work) {
  ++running_tasks_;
  common::io_pool::spawn_here(
      [self = shared_from_this(), own = std::move(work)]() mutable {
        return run_background_task(std::move(self), std::move(own));
      });
}

awaitable<void>
check_runner::run_background_task(std::shared_ptr<check_runner> self,
                                  std::function<awaitable<void>()> work) {
  try {
    co_await work();
  } catch (const std::exception& thrown) {
    spdlog::error("a health check task failed: {}", thrown.what());
  }
  --self->running_tasks_;
  self->wake();
}

awaitable<outbound::probes::report>
check_runner::probe(outbound::probes::request request) {
  const auto timeout = request.timeout;
  const auto paused_before = clock_.paused();
  outbound::probes::report out;
  try {
    out = co_await outbound::probes::run(std::move(request), stop_);
  } catch (const std::exception& thrown) {
    // The schedule waits for a result before it runs the check again.
    out.error = failure{failure::kind::no_resources, thrown.what()};
  }
  now();
  if (is_stopped()
      || (out.error && clock_.has_disturbed(paused_before, timeout)))
    out = {.error = failure{failure::kind::cancelled, "canceled"}};
  co_return out;
}

boost::asio::any_io_executor check_runner::executor() const {
  return context_.pool.io(thread_).get_executor();
}

std::function<void(std::function<void()>)> check_runner::poster() {
  return
      [weak = weak_from_this(), on = executor()](std::function<void()> work) {
        boost::asio::post(on, [weak, own = std::move(work)] {
          if (const auto self = weak.lock())
            own();
        });
      };
}

} // namespace muster::frontend
