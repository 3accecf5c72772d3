#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>

namespace muster::common {

/// Limits the calls of one event loop that other threads have yet to finish, so
/// that a backlog stays in the sockets, where it is cheap to drop.
///
/// A fixed limit cannot suit both a large server and a tenth of a core. While
/// the process is short of CPU time, the window therefore narrows to the calls
/// that it can finish in half a second. Calls that wait for something else,
/// such as an election or a slow disk, are no reason to hold new work back.
///
/// The owner supplies the time. The class is not thread-safe.
class call_window {
public:
  using duration = std::chrono::steady_clock::duration;

  enum class call_kind : std::uint8_t {
    ordinary,
    /// It counts only against the fixed limit, because one client could
    /// otherwise pause all others with a few bulky or expensive calls.
    bulk,
  };
  struct ticket {
    std::uint64_t period = 0;
    call_kind kind = call_kind::ordinary;
  };

  static constexpr std::chrono::milliseconds review_interval{200};

  void set_fixed_limit(std::size_t calls) noexcept { fixed_limit_ = calls; }
  ticket begin(call_kind kind) noexcept;
  void end(ticket began) noexcept;

  bool is_full() const noexcept {
    return unfinished_.all >= fixed_limit_ || unfinished_.ordinary >= width_;
  }
  /// Whether there are enough calls that the window could be full.
  bool needs_reviews() const noexcept {
    return unfinished_.all >= narrowest || is_full();
  }
  void start_reviews() noexcept;
  /// `elapsed` is the time since the previous review, or since the start.
  /// `is_short_of_cpu` is called only if the calls are slow.
  void review(duration elapsed, const std::function<bool()>& is_short_of_cpu);
  void stop_reviews() noexcept { width_ = unlimited; }

private:
  struct counts {
    std::size_t all = 0;
    std::size_t ordinary = 0;

    void add(call_kind kind) noexcept;
    void remove(call_kind kind) noexcept;
    void operator+=(counts other) noexcept;
  };
  enum class old_calls : std::uint8_t { forget, keep };

  static constexpr std::size_t narrowest = 64;
  static constexpr std::size_t unlimited =
      std::numeric_limits<std::size_t>::max();
  /// Older calls are forgotten, unless the process is short of CPU time.
  static constexpr std::size_t counted_periods = 10;

  std::uint64_t oldest_period() const noexcept {
    return period_ + 1 - counted_periods;
  }
  bool has_progress() const noexcept {
    return drained_.all > 0 || carried_.all == 0;
  }
  /// The ordinary calls that the recent pace would finish in half a second.
  std::size_t affordable() const noexcept;
  void review_starved() noexcept;
  void widen_by(std::size_t calls) noexcept;
  void forget_if_full() noexcept;
  void begin_period(old_calls treatment) noexcept;

  std::size_t fixed_limit_ = unlimited;
  std::size_t width_ = unlimited;
  std::uint64_t period_ = counted_periods; ///< a review begins a period
  std::uint64_t first_counted_ = 0; ///< calls of earlier periods are forgotten
  /// The oldest period includes the older calls that were kept.
  std::array<counts, counted_periods> unfinished_by_period_{};
  counts unfinished_;
  /// The calls that were unfinished when this period began.
  counts carried_;
  /// The calls of earlier periods that have ended in this one. Others, such as
  /// cached reads, say nothing about the backlog.
  counts drained_;
  counts drained_forgotten_;
  duration since_progress_{};
};

} // namespace muster::common
