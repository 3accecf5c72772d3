#include "protocols/base/async/fair_turns.hpp"

#include <atomic>
#include <chrono>
#include <cstdint>
#include <ctime>
#include <functional>
#include <utility>

#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

namespace muster::common {

namespace {

constexpr milliseconds probe_interval{100};
constexpr milliseconds tolerated_lateness{50};
/// If no call ends for this long, the calls are not waiting for a processor.
constexpr milliseconds stuck_after{200};
/// A poll reports only 128 sockets, so polls must be frequent.
constexpr std::chrono::microseconds slice_length{500};
constexpr std::size_t address_groups = 64;

std::atomic<std::uint64_t> turn_count{0};
std::atomic<std::chrono::microseconds::rep> waited_microseconds{0};

void count_turn(const turn_delay& delay) {
  turn_count.fetch_add(1, std::memory_order_relaxed);
  waited_microseconds.fetch_add(
      std::chrono::floor<std::chrono::microseconds>(delay.waited).count(),
      std::memory_order_relaxed);
}

/// The wall clock would charge one caller for the time that a CPU limit takes.
std::chrono::nanoseconds thread_cpu_time() {
  timespec used{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
  return std::chrono::seconds{used.tv_sec}
         + std::chrono::nanoseconds{used.tv_nsec};
}

} // namespace

void fair_turns::start_probe() {
  probe_.expires_after(probe_interval);
  probe_.async_wait([this](const boost::system::error_code& cancelled) {
    if (cancelled)
      return;
    arrivals_ = 0;
    is_late_ =
        std::chrono::steady_clock::now() - probe_.expiry() > tolerated_lateness;
  });
}

void fair_turns::add(turn_owner owner, turn_queue::task work) {
  queue_.push(owner, std::move(work), std::chrono::steady_clock::now());
  post_slice();
}

void fair_turns::add_admitted(turn_owner owner, turn_queue::task work) {
  admitted_.push(owner, std::move(work), std::chrono::steady_clock::now());
  post_slice();
}

turn_queue* fair_turns::next_queue() noexcept {
  if (!admitted_.is_idle())
    return &admitted_;
  return queue_.is_idle() || is_saturated() ? nullptr : &queue_;
}

boost::asio::awaitable<turn_delay> fair_turns::wait(turn_owner owner) {
  return boost::asio::async_initiate<const boost::asio::use_awaitable_t<>,
                                     void(turn_delay)>(
      [this, owner](auto resume) { add(owner, std::move(resume)); },
      boost::asio::use_awaitable);
}

void fair_turns::post_slice() {
  if ((queue_.is_idle() && admitted_.is_idle()) || is_posted_)
    return;
  if (next_queue() == nullptr)
    return pause();
  is_posted_ = true;
  boost::asio::post(loop_, [this] { run_slice(); });
}

void fair_turns::pause() {
  if (std::exchange(is_paused_, true))
    return;
  has_progress_ = false;
  calls_at_pause_ = calls_.count();
  pause_.expires_after(stuck_after);
  pause_.async_wait([this](const boost::system::error_code& cancelled) {
    if (cancelled)
      return;
    is_paused_ = false;
    if (!has_progress_)
      calls_.forget();
    calls_.advance(std::chrono::steady_clock::now());
    post_slice();
  });
}

void fair_turns::run_slice() {
  const auto post_next = [this] {
    is_posted_ = false;
    post_slice();
  };
  const auto began = thread_cpu_time();
  try {
    for (auto used = began; used - began < slice_length;) {
      auto* const tasks = next_queue();
      if (tasks == nullptr)
        break;
      auto next = tasks->pop(std::chrono::steady_clock::now());
      if (!next)
        continue;
      count_turn(next->delay);
      next->run(next->delay);
      const auto before = std::exchange(used, thread_cpu_time());
      tasks->charge(used - before);
    }
  } catch (...) {
    post_next();
    throw;
  }
  post_next();
}

turn_totals all_turns() {
  return {turn_count.load(std::memory_order_relaxed),
          std::chrono::microseconds{
              waited_microseconds.load(std::memory_order_relaxed)}};
}

turn_owner turn_owner_of(std::string_view address, const void* connection) {
  // The multiplication spreads neighboring pointers over all ranks.
  constexpr std::uint64_t golden_ratio = 0x9E37'79B9'7F4A'7C15;
  const auto mixed = std::hash<const void*>{}(connection)*golden_ratio;
  return {.caller = std::hash<std::string_view>{}(address) % address_groups,
          .rank = static_cast<std::uint32_t>(mixed >> 32U)};
}

} // namespace muster::common
