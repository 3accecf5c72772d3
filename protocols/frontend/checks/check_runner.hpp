#pragma once

#include <cstddef>
#include <deque>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/api/clients.hpp"
#include "actors/core/checks/active_clock.hpp"
#include "actors/core/checks/confirmation.hpp"
#include "actors/core/checks/schedule.hpp"
#include "protocols/frontend/jobs/job.hpp"
#include "protocols/outbound/probes/probe.hpp"

namespace muster::frontend {

class dispute_monitor;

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
  void stop();

  /// Any thread. Handles other members' requests to repeat a probe, and must be
  /// registered for the product's topic.
  api::question_handler witness_handler();

protected:
  struct witness_settings {
    std::string topic;
    std::shared_ptr<dispute_monitor> monitor; ///< may be null
  };

  /// Row changes in `tables` cause a step.
  check_runner(job_context context, std::string name,
               std::vector<table_id> tables, witness_settings witnesses);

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

  using outcome_function =
      std::function<checks::outcome(const outbound::probes::report&)>;
  struct probe_plan {
    outbound::probes::request request;
    outcome_function outcome_of;
  };
  /// Builds the probe that another member asks for, from this node's own data
  /// and outbound rules. Fails with `undecided` or `abstains`.
  virtual std::expected<probe_plan, checks::opinion>
  plan_for_member(const checks::check_key& key,
                  const std::string& definition) = 0;
  /// Whether this node still runs a check that it has probed.
  virtual bool owns(const checks::check_key& key) const = 0;

  /// Steady time without the pauses of the process.
  steady_time now();
  api::node& node() const { return context_.node; }
  bool is_stopped() const { return stop_.stop_requested(); }

  /// Runs a coroutine beside the steps, and a step after it.
  void spawn(std::function<boost::asio::awaitable<void>()> work);

  struct confirmed_report {
    outbound::probes::report own;
    /// Set if this node's failure does not count: a witness' passing report, or
    /// the error `cancelled` while the witnesses are undecided.
    std::optional<outbound::probes::report> replacement;

    const outbound::probes::report& counted() const {
      return replacement ? *replacement : own;
    }
  };
  /// Probes a target, and has other members confirm a failure. Fills in the
  /// `target` and `duration_max` of `check`.
  boost::asio::awaitable<confirmed_report>
  probe_and_confirm(probe_plan plan, checks::probed_check check);
  /// This member's address, and then those of the members that confirmed the
  /// check's failure. Empty if there are no other members.
  std::vector<std::string> observers_of(const checks::check_key& key) const;

  /// Any thread: runs `work` on the runner's thread, if the runner still
  /// exists.
  std::function<void(std::function<void()>)> poster();
  boost::asio::any_io_executor executor() const;
  /// Any thread: causes a step.
  void wake() const { job_.wake(); }

private:
  struct witness_batch;

  static boost::asio::awaitable<bool>
  run_round(std::weak_ptr<check_runner> weak, job_round& round);
  static boost::asio::awaitable<void>
  run_background_task(std::shared_ptr<check_runner> self,
                      std::function<boost::asio::awaitable<void>()> work);
  /// Fails with `cancelled` if the result says nothing about the target: the
  /// runner has stopped, or the probe failed during a pause.
  boost::asio::awaitable<outbound::probes::report>
  probe(outbound::probes::request request);

  // In check_confirmation.cpp.
  static checks::observation observe(const outcome_function& outcome_of,
                                     const outbound::probes::report& got);
  void step_confirmation();
  boost::asio::awaitable<void> ask_witness(checks::confirmation::batch batch);
  void deliver(checks::confirmation::decision decided);
  void cancel_confirmations();

  // In check_witness.cpp.
  void accept_witness_request(
      std::string_view text,
      const std::function<void(result<std::string>)>& respond);
  void start_witness_probes();
  boost::asio::awaitable<void> testify(std::shared_ptr<witness_batch> batch,
                                       std::size_t index);

  job_context context_;
  std::size_t thread_; ///< in the pool
  checks::active_clock clock_;
  std::size_t running_tasks_ = 0;
  std::stop_token stop_;

  const witness_settings witnesses_;
  checks::confirmation confirmation_;
  std::map<checks::probe_id,
           std::function<void(checks::confirmation::decision)>>
      awaited_decisions_;
  std::optional<checks::dispute_summary> reported_disputes_;
  /// Probes for other members that have not started: a batch and an index.
  std::deque<std::pair<std::shared_ptr<witness_batch>, std::size_t>>
      witness_queue_;
  std::size_t witness_probes_ = 0;
  bool is_starting_witness_probes_ = false;

  job job_;
};

} // namespace muster::frontend
