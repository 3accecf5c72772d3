#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include "actors/core/checks/active_clock.hpp"
#include "actors/core/checks/schedule.hpp"
#include "protocols/frontend/jobs/job.hpp"
#include "protocols/outbound/probes/probe.hpp"

namespace muster::frontend {

/// Runs one product's health checks as a supervised job on this node.
///
/// The product's front end owns it through a shared pointer, and running probes
/// keep it alive. The owner calls `start` and `stop`. Everything else runs on
/// one I/O thread, unless it says otherwise, so derived classes need no locks.
class check_runner : public std::enable_shared_from_this<check_runner> {
public:
  check_runner(const check_runner&) = delete;
  check_runner& operator=(const check_runner&) = delete;
  virtual ~check_runner() = default;

  void start();
  /// Cancels all probes. Call it before the I/O pool stops.
  void stop() { job_.stop(); }

protected:
  /// Row changes in `tables` cause a step.
  check_runner(job_context context, std::string name,
               std::vector<table_id> tables);

  struct step_input {
    /// The process was paused for so long that clients have stopped sending
    /// heartbeats.
    bool had_outage = false;
    bool rows_changed = false;
  };
  struct step_result {
    /// When the next step is needed, in the time of `now`.
    steady_time next_due = checks::never;
    /// Whether deadlines are running that must not count a pause.
    bool has_timers = false;
  };
  /// Must tolerate being called when there is nothing to do.
  virtual step_result step(step_input input) = 0;

  /// Steady time without the pauses of the process.
  steady_time now();
  api::node& node() const { return context_.node; }
  bool is_stopped() const { return stop_.stop_requested(); }

  /// Runs a coroutine beside the steps, and a step after it.
  void spawn(std::function<boost::asio::awaitable<void>()> work);
  /// Fails with `cancelled` if the result says nothing about the target: the
  /// runner has stopped, or the probe failed during a pause.
  boost::asio::awaitable<outbound::probes::report>
  probe(outbound::probes::request request);

  /// Any thread: runs `work` on the runner's thread, if the runner still
  /// exists.
  std::function<void(std::function<void()>)> poster();
  boost::asio::any_io_executor executor() const;
  /// Any thread: causes a step.
  void wake() const { job_.wake(); }

private:
  static boost::asio::awaitable<bool>
  run_round(std::weak_ptr<check_runner> weak, job_round& round);
  static boost::asio::awaitable<void>
  run_background_task(std::shared_ptr<check_runner> self,
                      std::function<boost::asio::awaitable<void>()> work);

  job_context context_;
  std::size_t thread_; ///< in the pool
  checks::active_clock clock_;
  std::size_t running_tasks_ = 0;
  std::stop_token stop_;
  job job_;
};

} // namespace muster::frontend
