#pragma once

#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <optional>
#include <stop_token>

#include <caf/actor.hpp>

#include "actors/api/jobs.hpp"

namespace muster::runtime {

/// The state of a background job that must survive its actor: the Raft term,
/// pending wake-ups and the round in progress. Events are recorded here and the
/// actor only gets a notification, so losing its mailbox loses nothing.
///
/// Shared by the job's owner, the registry and the actor. Any thread.
class job_slot final : public api::job_control {
public:
  /// What has happened since the last `take_events`.
  struct events {
    /// The job has stopped, or the caller is no longer its actor.
    bool must_quit = false;
    bool is_started = false;
    /// A round is in progress, or has just ended with `result`.
    bool has_round = false;
    bool is_woken = false;
    bool rows_changed = false;
    std::uint64_t term = 0;
    std::stop_token stop = {}; ///< belongs to `term`
    std::optional<jobs::round_result> result = {};
  };

  job_slot(api::job_spec spec, const clock& time);

  void start(launcher launch) override;
  void finish(jobs::round_result result) override;
  void wake() override;
  void stop() override;
  bool wait_idle(milliseconds timeout) override;
  bool leads() const override;
  bool is_stopped() const override;

  const api::job_spec& spec() const { return spec_; }
  api::job_status status() const;
  caf::actor actor() const;

  void set_term(std::uint64_t term);
  void rows_changed();

  /// Shuts out all earlier actors, one of which may still be ending. Returns
  /// the generation with which the next one calls `take_events` and `launch`.
  std::uint64_t next_generation();
  void set_actor(caf::actor actor);

  events take_events(std::uint64_t generation);
  void launch(std::uint64_t generation, jobs::round_input input,
              std::stop_token stop);

private:
  // These require `mutex_`.
  bool is_active() const;
  void notify_actor();

  const api::job_spec spec_;
  const clock& time_;

  mutable std::mutex mutex_;
  std::condition_variable idle_;
  launcher launch_;
  caf::actor actor_;
  std::uint64_t generation_ = 0;
  std::uint64_t term_ = 0;
  std::stop_source stop_;
  bool is_stopped_ = false;
  bool is_notified_ = false;
  bool is_running_ = false;
  bool is_woken_ = false;
  bool rows_changed_ = false;
  std::optional<jobs::round_result> result_;
  api::job_status status_;
};

} // namespace muster::runtime
