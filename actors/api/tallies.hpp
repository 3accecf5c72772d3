#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <utility>

/// What many actors and front-ends count together, for metrics: of the whole
/// process, like its log. Any thread. Nothing is decided by these.
namespace muster::api {

class alignas(64) tally {
public:
  void add(std::int64_t n = 1) noexcept {
    value_.fetch_add(n, std::memory_order_relaxed);
  }
  double get() const noexcept {
    return static_cast<double>(value_.load(std::memory_order_relaxed));
  }

private:
  std::atomic<std::int64_t> value_{0};
};

/// One owner's part of a tally, taken back however the owner ends.
class tally_share {
public:
  tally_share() = default;
  explicit tally_share(tally& of, std::size_t n = 1) noexcept
      : of_(&of), n_(static_cast<std::int64_t>(n)) {
    of.add(n_);
  }
  tally_share(tally_share&& other) noexcept
      : of_(std::exchange(other.of_, nullptr)), n_(other.n_) {}
  tally_share& operator=(tally_share&& other) noexcept {
    std::swap(of_, other.of_);
    std::swap(n_, other.n_);
    return *this;
  }
  ~tally_share() {
    if (of_ != nullptr)
      of_->add(-n_);
  }

private:
  tally* of_ = nullptr;
  std::int64_t n_ = 0;
};

/// How often something was done, and how long that took.
class alignas(64) timing {
public:
  /// Times are seconds. Recent is what happened in the last one to two minutes,
  /// if it is read at least once a minute.
  struct reading {
    double count = 0;
    double sum = 0;
    double recent_max = 0;
    double recent_mean = 0;
  };

  /// Takes no lock.
  void add(std::chrono::nanoseconds took) noexcept;
  reading read();

private:
  std::atomic<std::int64_t> count_{0}, sum_ns_{0}, max_ns_{0};
  std::mutex readers_;
  /// As of the beginning of the minute before this one, and of this one.
  std::array<reading, 2> marks_{};
  std::chrono::steady_clock::time_point marked_at_{};
};

struct push_tallies {
  tally sent;     ///< repetitions included
  tally repeated; ///< refused, or not answered in time
  tally pending;
  timing acknowledged;
};

/// One push to an SDK, from the change until the client has answered.
class push_meter {
public:
  /// Null: a kind of push that is not counted.
  explicit push_meter(push_tallies* of) noexcept;
  void sent() noexcept;
  void acknowledged() noexcept;

private:
  push_tallies* of_;
  tally_share pending_;
  std::chrono::steady_clock::time_point since_{};
  bool was_sent_ = false;
};

struct process_tallies {
  push_tallies config_pushes, service_pushes;
  tally empty_pushes;           ///< of services without instances
  tally listens, subscriptions; ///< of SDKs with streams
  tally long_polls, polled_configs;
  tally sdk_registrations, sdk_deregistrations;
  tally sdk_calls_waiting;
  tally store_stops;
};

process_tallies& tallies() noexcept;

} // namespace muster::api
