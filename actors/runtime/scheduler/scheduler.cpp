#include "actors/runtime/scheduler/scheduler.hpp"

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/detail/set_thread_name.hpp>
#include <caf/execution_unit.hpp>
#include <caf/scheduled_actor.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>

#include "actors/api/actor_runner.hpp"
#include "actors/api/burst.hpp"
#include "actors/runtime/scheduler/timer_queue.hpp"

namespace muster::scheduling {

namespace {

using job = caf::resumable*;
using std::chrono::milliseconds;
using std::chrono::steady_clock;

/// How long a runner keeps its thread from other work.
constexpr milliseconds run_max{5};
/// Workers take over the jobs that wait in a runner for one to two periods.
constexpr milliseconds check_period{10};
/// The checks stop after this many periods without any job in a runner.
constexpr unsigned quiet_periods_max = 20;

/// Traits are stored in bits of an actor's flags that CAF does not use.
constexpr int flag_of(trait one) {
  return 0x0010'0000 << std::to_underlying(one);
}

bool has_trait(job of, trait one) {
  return of->subtype() == caf::resumable::scheduled_actor
         && static_cast<caf::scheduled_actor*>(of)->getf(flag_of(one));
}

class runner;

class scheduler final : public caf::scheduler::abstract_coordinator,
                        public api::runner_source {
public:
  using abstract_coordinator::abstract_coordinator;

  void start() override;
  void stop() override;
  void enqueue(job next) override;
  caf::actor_clock& clock() noexcept override { return timers_; }
  std::unique_ptr<api::actor_runner>
  make_runner(api::other_work between, std::function<void()> on_work) override;

  void give_to_workers(job next);
  void resume(job next, caf::execution_unit& on);
  void ensure_checks();
  void forget(runner& ended);

private:
  std::thread start_thread(const char* name, std::function<void()> body);
  /// Returns null once the scheduler has stopped and no job is left.
  job next_job();
  void check_runners();

  std::mutex mutex_;
  std::condition_variable has_job_;
  std::deque<job> urgent_;
  std::deque<job> others_;
  bool was_urgent_ = false;
  bool is_stopping_ = false;
  std::size_t sleeping_ = 0;
  std::size_t waking_ = 0; ///< of the sleeping workers

  std::mutex runners_mutex_;
  std::vector<runner*> runners_;
  std::atomic<bool> is_checking_{false};
  unsigned quiet_periods_ = 0; ///< belongs to the timer thread

  timer_queue timers_;
  std::thread timer_thread_;
  std::vector<std::thread> workers_;
};

/// What CAF passes to an actor as the context of its thread.
class thread_context final : public caf::execution_unit {
public:
  explicit thread_context(scheduler& of)
      : execution_unit(&of.system()), scheduler_(of) {}
  void exec_later(job next) override { scheduler_.enqueue(next); }

private:
  scheduler& scheduler_;
};

thread_local runner* entered = nullptr;

class runner final : public api::actor_runner {
public:
  runner(scheduler& of, api::other_work between, std::function<void()> on_work)
      : scheduler_(of), context_(of),
        needs_checks_(between == api::other_work::unbounded),
        on_work_(std::move(on_work)) {}
  runner(const runner&) = delete;
  runner& operator=(const runner&) = delete;
  ~runner() override {
    scheduler_.forget(*this);
    give_up();
    if (entered == this)
      entered = nullptr;
  }

  void enter() override { entered = this; }
  void leave() override {
    entered = nullptr;
    give_up();
  }

  void run() override {
    auto* next = pop();
    if (next != nullptr) {
      const api::burst turn;
      const auto until = steady_clock::now() + run_max;
      for (; next != nullptr; next = pop()) {
        scheduler_.resume(next, context_);
        if (steady_clock::now() >= until)
          give_up();
      }
    }
    is_announced_ = false;
  }

  bool serves(const scheduler& one) const { return &one == &scheduler_; }

  void push(job next) {
    {
      const std::lock_guard lock(mutex_);
      jobs_.push_back(next);
      ++pushed_;
    }
    if (needs_checks_)
      scheduler_.ensure_checks();
    if (!std::exchange(is_announced_, true) && on_work_)
      on_work_();
  }

  /// Gives up all jobs if one of them was waiting at the previous call. Returns
  /// whether any has come since then. It is called on the timer thread.
  bool check() {
    std::unique_lock lock(mutex_);
    const auto before = std::exchange(pushed_at_check_, pushed_);
    const auto added = pushed_ - before;
    const bool is_stalled = jobs_.size() > added;
    lock.unlock();
    if (is_stalled)
      give_up();
    return needs_checks_ && added > 0;
  }

private:
  job pop() {
    const std::lock_guard lock(mutex_);
    if (jobs_.empty())
      return nullptr;
    auto* const first = jobs_.front();
    jobs_.pop_front();
    return first;
  }

  void give_up() {
    while (auto* const next = pop())
      scheduler_.give_to_workers(next);
  }

  scheduler& scheduler_;
  thread_context context_;
  const bool needs_checks_;
  const std::function<void()> on_work_;
  bool is_announced_ = false; ///< the thread knows that it has to call `run`

  std::mutex mutex_;
  std::deque<job> jobs_;
  std::size_t pushed_ = 0;
  std::size_t pushed_at_check_ = 0;
};

std::thread scheduler::start_thread(const char* name,
                                    std::function<void()> body) {
  return std::thread([this, name, body = std::move(body)] {
    caf::detail::set_thread_name(name);
    system().thread_started();
    body();
    system().thread_terminates();
  });
}

void scheduler::start() {
  for (std::size_t i = 0; i < num_workers(); ++i)
    workers_.push_back(start_thread("caf.worker", [this] {
      thread_context context(*this);
      while (auto* const next = next_job())
        resume(next, context);
    }));
  timer_thread_ = start_thread("caf.clock", [this] { timers_.run(); });
  abstract_coordinator::start();
}

void scheduler::stop() {
  stop_actors();
  timers_.stop();
  timer_thread_.join();
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
    has_job_.notify_all();
  }
  for (auto& each : workers_)
    each.join();
  // Releasing the last reference to an actor can wake those that monitor it.
  timers_.cancel_all();
  while (auto* const left = next_job())
    cleanup_and_release(left);
  timers_.cancel_all();
}

void scheduler::enqueue(job next) {
  if (entered != nullptr && entered->serves(*this)
      && has_trait(next, trait::runs_on_caller))
    entered->push(next);
  else
    give_to_workers(next);
}

void scheduler::give_to_workers(job next) {
  auto& queue = has_trait(next, trait::urgent) ? urgent_ : others_;
  std::unique_lock lock(mutex_);
  queue.push_back(next);
  if (waking_ >= sleeping_)
    return;
  ++waking_;
  // A worker that is notified under the lock would block on it at once.
  lock.unlock();
  has_job_.notify_one();
}

job scheduler::next_job() {
  std::unique_lock lock(mutex_);
  while (urgent_.empty() && others_.empty()) {
    if (is_stopping_)
      return nullptr;
    ++sleeping_;
    has_job_.wait(lock);
    --sleeping_;
    waking_ -= waking_ > 0 ? 1 : 0;
  }
  was_urgent_ = others_.empty() || (!was_urgent_ && !urgent_.empty());
  auto& queue = was_urgent_ ? urgent_ : others_;
  auto* const first = queue.front();
  queue.pop_front();
  return first;
}

/// A queued job holds a reference to its actor.
void scheduler::resume(job next, caf::execution_unit& on) {
  if (next->resume(&on, max_throughput()) == caf::resumable::resume_later)
    give_to_workers(next);
  else
    intrusive_ptr_release(next);
}

std::unique_ptr<api::actor_runner>
scheduler::make_runner(api::other_work between, std::function<void()> on_work) {
  auto made = std::make_unique<runner>(*this, between, std::move(on_work));
  const std::lock_guard lock(runners_mutex_);
  runners_.push_back(made.get());
  return made;
}

void scheduler::forget(runner& ended) {
  const std::lock_guard lock(runners_mutex_);
  std::erase(runners_, &ended);
}

void scheduler::ensure_checks() {
  if (!is_checking_.load() && !is_checking_.exchange(true))
    timers_.call_at(timers_.now() + check_period, [this] { check_runners(); });
}

void scheduler::check_runners() {
  // A job that is pushed after its runner's check must start the checks again.
  const bool may_end = quiet_periods_ >= quiet_periods_max;
  if (may_end)
    is_checking_ = false;
  bool is_active = false;
  {
    const std::lock_guard lock(runners_mutex_);
    for (auto* const each : runners_)
      is_active = each->check() || is_active;
  }
  quiet_periods_ = is_active || may_end ? 0 : quiet_periods_ + 1;
  if (!may_end)
    timers_.call_at(timers_.now() + check_period, [this] { check_runners(); });
  else if (is_active)
    ensure_checks();
}

} // namespace

void use_scheduler(caf::actor_system_config& config) {
  config.module_factories.emplace_back(
      [](caf::actor_system& system) -> caf::actor_system::module* {
        return new scheduler(system);
      });
}

void add_trait(caf::abstract_actor& self, trait added) {
  self.setf(flag_of(added));
}

} // namespace muster::scheduling
