#include "protocols/base/async/fair_turns.hpp"

#include <atomic>
#include <chrono>
#include <cstdint>
#include <ctime>
#include <functional>
#include <memory>
#include <utility>

#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "protocols/base/async/cpu_shortage.hpp"

namespace muster::common {

namespace {

constexpr milliseconds probe_interval{100};
constexpr milliseconds tolerated_lateness{50};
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
    check_probe();
  });
}

/// It also runs while the probe is pending. A loop that is far behind would
/// otherwise learn that only after it has served all ready sockets.
void fair_turns::check_probe() {
  const auto lateness = std::chrono::steady_clock::now() - probe_.expiry();
  if (lateness >= lateness.zero())
    is_late_ = lateness > tolerated_lateness;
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
  return queue_.is_idle() || calls_.is_full() ? nullptr : &queue_;
}

boost::asio::awaitable<turn_delay> fair_turns::wait(turn_owner owner) {
  return boost::asio::async_initiate<const boost::asio::use_awaitable_t<>,
                                     void(turn_delay)>(
      [this, owner](auto resume) { add(owner, std::move(resume)); },
      boost::asio::use_awaitable);
}

boost::asio::awaitable<turn_delay> fair_turns::wait(turn_owner owner,
                                                    turn_exit& exit) {
  return boost::asio::async_initiate<const boost::asio::use_awaitable_t<>,
                                     void(turn_delay)>(
      [this, owner, &exit](auto waiter) {
        auto resume = std::make_shared<turn_queue::task>(std::move(waiter));
        exit.resume_ = resume;
        add(owner, [resume = std::move(resume)](const turn_delay& delay) {
          if (*resume)
            std::exchange(*resume, nullptr)(delay);
        });
      },
      boost::asio::use_awaitable);
}

void turn_exit::leave(boost::asio::io_context& loop, turn_delay delay) {
  if (const auto resume = resume_.lock(); resume && *resume)
    boost::asio::post(loop, [task = std::exchange(*resume, nullptr),
                             delay]() mutable { task(delay); });
}

void fair_turns::post_slice() {
  if (is_posted_ || next_queue() == nullptr)
    return;
  is_posted_ = true;
  boost::asio::post(loop_, [this] { run_slice(); });
}

void fair_turns::start_reviews() {
  is_reviewing_ = true;
  calls_.start_reviews();
  review_later();
}

void fair_turns::review_later() {
  const auto began = std::chrono::steady_clock::now();
  review_.expires_at(began + call_window::review_interval);
  review_.async_wait([this, began](const boost::system::error_code& cancelled) {
    if (cancelled)
      return;
    calls_.review(std::chrono::steady_clock::now() - began, is_short_of_cpu);
    is_reviewing_ = calls_.needs_reviews() || !queue_.is_idle();
    if (is_reviewing_)
      review_later();
    else
      calls_.stop_reviews();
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

turn_owner input_owner_of(std::string_view address, const void* connection) {
  auto owner = turn_owner_of(address, connection);
  owner.caller += address_groups;
  return owner;
}

} // namespace muster::common
