#include "actors/runtime/jobs/job_slot.hpp"

#include <utility>

#include <caf/atom.hpp>
#include <caf/send.hpp>

namespace muster::runtime {

job_slot::job_slot(api::job_spec spec, const clock& time)
    : spec_(std::move(spec)), time_(time) {
  status_.name = spec_.name;
  status_.integration = spec_.integration;
}

bool job_slot::is_active() const {
  return !is_stopped_ && (spec_.scope == jobs::scope::every_node || term_ != 0);
}

void job_slot::notify_actor() {
  if (actor_ && !std::exchange(is_notified_, true))
    caf::anon_send(actor_, caf::update_atom::value);
}

void job_slot::start(launcher launch) {
  const std::lock_guard lock(mutex_);
  if (is_stopped_)
    return;
  launch_ = std::move(launch);
  notify_actor();
}

void job_slot::finish(jobs::round_result result) {
  const std::lock_guard lock(mutex_);
  is_running_ = false;
  idle_.notify_all();
  // After a stop, the node and its clock may be gone.
  if (is_stopped_)
    return;
  ++status_.rounds;
  if (result.succeeded)
    status_.last_success = time_.wall();
  else
    ++status_.failures;
  result_ = result;
  notify_actor();
}

void job_slot::wake() {
  const std::lock_guard lock(mutex_);
  is_woken_ = true;
  if (is_active())
    notify_actor();
}

void job_slot::rows_changed() {
  const std::lock_guard lock(mutex_);
  rows_changed_ = true;
  if (is_active())
    notify_actor();
}

/// Stop callbacks and the launcher's destructor may call back, so they run
/// without the lock.
void job_slot::stop() {
  std::unique_lock lock(mutex_);
  is_stopped_ = true;
  notify_actor();
  actor_ = nullptr;
  const auto released = std::exchange(launch_, nullptr);
  auto ended = stop_;
  lock.unlock();
  ended.request_stop();
}

void job_slot::set_term(std::uint64_t term) {
  std::unique_lock lock(mutex_);
  if (is_stopped_ || std::exchange(term_, term) == term)
    return;
  notify_actor();
  if (spec_.scope != jobs::scope::leader)
    return;
  auto ended = std::exchange(stop_, std::stop_source{});
  lock.unlock();
  ended.request_stop();
}

bool job_slot::wait_idle(milliseconds timeout) {
  std::unique_lock lock(mutex_);
  return idle_.wait_for(lock, timeout, [this] { return !is_running_; });
}

bool job_slot::leads() const {
  const std::lock_guard lock(mutex_);
  return !is_stopped_ && term_ != 0;
}

bool job_slot::is_stopped() const {
  const std::lock_guard lock(mutex_);
  return is_stopped_;
}

api::job_status job_slot::status() const {
  const std::lock_guard lock(mutex_);
  auto out = status_;
  out.is_active = is_active();
  return out;
}

caf::actor job_slot::actor() const {
  const std::lock_guard lock(mutex_);
  return actor_;
}

std::uint64_t job_slot::next_generation() {
  const std::lock_guard lock(mutex_);
  return ++generation_;
}

void job_slot::set_actor(caf::actor actor) {
  const std::lock_guard lock(mutex_);
  actor_ = std::move(actor);
  is_notified_ = false;
  notify_actor();
  // A handle must not outlive the actor system, as a stopped job may.
  if (is_stopped_)
    actor_ = nullptr;
}

job_slot::events job_slot::take_events(std::uint64_t generation) {
  const std::lock_guard lock(mutex_);
  if (is_stopped_ || generation != generation_)
    return {.must_quit = true};
  is_notified_ = false;
  return {.is_started = static_cast<bool>(launch_),
          .has_round = is_running_ || result_.has_value(),
          .is_woken = std::exchange(is_woken_, false),
          .rows_changed = std::exchange(rows_changed_, false),
          .term = term_,
          .stop = stop_.get_token(),
          .result = std::exchange(result_, std::nullopt)};
}

void job_slot::launch(std::uint64_t generation, jobs::round_input input,
                      std::stop_token stop) {
  const std::lock_guard lock(mutex_);
  if (is_stopped_ || generation != generation_)
    return;
  launch_(input, std::move(stop));
  is_running_ = true;
}

} // namespace muster::runtime
