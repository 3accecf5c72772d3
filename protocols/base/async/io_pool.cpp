#include "protocols/base/async/io_pool.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <deque>
#include <exception>
#include <future>
#include <mutex>
#include <optional>
#include <utility>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "actors/core/base/invariant.hpp"
#include "actors/core/base/network.hpp"
#include "protocols/base/async/fair_turns.hpp"
#include "protocols/base/async/worker_loop.hpp"
#include "protocols/base/limits/limits.hpp"

namespace muster::common {

namespace asio = boost::asio;

namespace {

/// A pool's worker loops, which form a second pool. It is thread-safe.
class worker_loops {
public:
  struct load {
    permits tasks{worker_queue_max};
    std::atomic<std::size_t> unstarted{0};
  };

  worker_loops(io_pool::settings s, std::size_t io_threads,
               caf::actor_system& system, const clock& time)
      : settings_(s), system_(system), time_(time) {
    // At least two, so that one slow request does not delay all others.
    settings_.threads = std::clamp<std::size_t>(io_threads, 2, 16);
    while (loads_.size() < settings_.threads)
      loads_.emplace_back();
  }

  /// Returns null after `stop`, and while threads or descriptors are exhausted.
  io_pool* started() {
    const std::lock_guard lock(mutex_);
    if (is_stopped_ || pool_)
      return is_stopped_ ? nullptr : pool_.get();
    try {
      auto made = std::make_unique<io_pool>(settings_, system_, time_);
      made->start();
      pool_ = std::move(made);
    } catch (const std::exception&) {
      return nullptr;
    }
    return pool_.get();
  }

  /// Tasks that have not started show that a loop is computing. Those that have
  /// started may only be waiting for an actor.
  std::size_t least_busy() const {
    const auto found =
        std::ranges::min_element(loads_, {}, [](const load& each) {
          return std::pair(each.unstarted.load(), each.tasks.in_use());
        });
    return static_cast<std::size_t>(found - loads_.begin());
  }
  load& load_of(std::size_t loop) { return loads_[loop]; }

  void stop(milliseconds grace) {
    std::unique_lock lock(mutex_);
    is_stopped_ = true;
    lock.unlock();
    if (pool_)
      pool_->stop(grace);
  }
  /// Call this after `stop`. Unfinished tasks refer to their callers, so they
  /// are destroyed first.
  void destroy_tasks() { pool_.reset(); }

private:
  io_pool::settings settings_;
  caf::actor_system& system_;
  const clock& time_;
  std::deque<load> loads_;
  /// Any event loop may be the first to need the threads. The others must wait
  /// for that start, and `stop` must see whether it has happened.
  std::mutex mutex_;
  bool is_stopped_ = false;
  std::unique_ptr<io_pool> pool_;
};

/// Null on a worker loop, and on a thread that belongs to no pool.
thread_local worker_loops* worker_loops_here = nullptr;

asio::awaitable<bool>
run_task_unless_late(std::function<asio::awaitable<void>()> task,
                     std::chrono::steady_clock::time_point latest,
                     worker_loops::load* load, std::string caller) {
  worker_loops_here = nullptr;
  const turn_owner owner{.caller = std::hash<std::string>{}(caller)};
  co_await fair_turns::of_loop(actor_bridge::here().io()).wait(owner);
  --load->unstarted;
  if (std::chrono::steady_clock::now() > latest)
    co_return false;
  co_await task();
  co_return true;
}

} // namespace

asio::awaitable<result<void>>
run_in_worker_loop(std::function<asio::awaitable<void>()> task,
                   std::string_view address) {
  auto* const loops = worker_loops_here;
  auto* const pool = loops != nullptr ? loops->started() : nullptr;
  if (pool == nullptr) {
    co_await task();
    co_return result<void>{};
  }
  const auto loop = loops->least_busy();
  auto& load = loops->load_of(loop);
  const held_permit place(load.tasks);
  if (!place)
    co_return std::unexpected(workers_overloaded());
  ++load.unstarted;
  auto work = run_task_unless_late(
      std::move(task), std::chrono::steady_clock::now() + worker_wait_max,
      &load, network_of(address));
  auto spawned =
      asio::co_spawn(pool->io(loop), std::move(work), asio::use_awaitable);
  const bool has_run = co_await std::move(spawned);
  if (!has_run)
    co_return std::unexpected(workers_overloaded());
  co_return result<void>{};
}

thread_local io_pool::worker* io_pool::here_ = nullptr;

struct io_pool::worker {
  using guard = asio::executor_work_guard<asio::io_context::executor_type>;

  worker(io_pool& p, const settings& s, caf::actor_system& system,
         const clock& time, std::shared_ptr<worker_loops> shared)
      : pool(p), loops(std::move(shared)), bridge(io, system, time, s.bridge),
        work(guard{io.get_executor()}) {
    // nop
  }

  void run() {
    bridge.enter_thread();
    here_ = this;
    worker_loops_here = loops.get();
    for (bool again = true; again;) {
      try {
        io.run();
        again = false;
      } catch (...) {
        pool.exceptions_.fetch_add(1, std::memory_order_relaxed);
      }
    }
    bridge.leave_thread();
    ended.set_value();
  }

  template <class F>
  void post(F f) {
    asio::post(io, std::move(f));
  }

  io_pool& pool;
  /// Shared by all workers. It outlives `io`, whose frames hold its permits.
  const std::shared_ptr<worker_loops> loops;
  /// The hint that one thread runs it lets Asio use cheaper code paths.
  asio::io_context io{1};
  actor_bridge bridge; ///< destroyed before `io`, whose frames may wait in it
  std::optional<guard> work;
  std::promise<void> ended;
  std::thread thread;
};

io_pool::io_pool(settings s, caf::actor_system& system, const clock& time) {
  const auto threads = s.threads != 0
                           ? s.threads
                           : std::max(1u, std::thread::hardware_concurrency());
  const auto loops = std::make_shared<worker_loops>(s, threads, system, time);
  for (std::size_t i = 0; i < threads; ++i)
    workers_.push_back(std::make_unique<worker>(*this, s, system, time, loops));
}

io_pool::~io_pool() {
  stop(milliseconds{0});
  workers_.front()->loops->destroy_tasks();
}

void io_pool::start() {
  running_ = true;
  for (auto& w : workers_)
    w->thread = std::thread([w = w.get()] { w->run(); });
}

void io_pool::stop(milliseconds grace) {
  if (!std::exchange(running_, false))
    return;
  for (auto& w : workers_) {
    w->post([w = w.get()] {
      w->bridge.close();
      w->work.reset();
    });
  }
  workers_.front()->loops->stop(grace);
  const auto until = std::chrono::steady_clock::now() + grace;
  for (auto& w : workers_) {
    if (w->ended.get_future().wait_until(until) != std::future_status::ready)
      w->io.stop();
    if (w->thread.joinable()) // `start` may have failed
      w->thread.join();
  }
}

std::size_t io_pool::size() const noexcept {
  return workers_.size();
}

asio::io_context& io_pool::io(std::size_t index) noexcept {
  return workers_[index]->io;
}

actor_bridge& io_pool::bridge(std::size_t index) noexcept {
  return workers_[index]->bridge;
}

std::size_t io_pool::next() noexcept {
  return turn_.fetch_add(1, std::memory_order_relaxed) % workers_.size();
}

void io_pool::spawn(std::size_t index,
                    std::function<asio::awaitable<void>()> coroutine) {
  spawn(*workers_[index], std::move(coroutine));
}

void io_pool::spawn_here(std::function<asio::awaitable<void>()> coroutine) {
  MUSTER_INVARIANT(here_ != nullptr, "spawn_here() on no pool's thread");
  here_->pool.spawn(*here_, std::move(coroutine));
}

void io_pool::spawn(worker& on,
                    std::function<asio::awaitable<void>()> coroutine) {
  asio::co_spawn(on.io, std::move(coroutine),
                 [this](std::exception_ptr thrown) {
                   if (thrown)
                     exceptions_.fetch_add(1, std::memory_order_relaxed);
                 });
}

std::uint64_t io_pool::exceptions() const noexcept {
  return exceptions_.load(std::memory_order_relaxed);
}

} // namespace muster::common
