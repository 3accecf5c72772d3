#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <utility>

/// A process-wide counter that actors and front ends share. It is thread-safe.
/// It is only for metrics, and no behavior depends on it.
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

/// One owner's contribution to a tally, which is subtracted on destruction.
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

/// Counts operations and their duration. It is thread-safe.
class alignas(64) timing {
public:
  /// Times are in seconds. The recent values cover the last one to two minutes,
  /// provided that `read` is called at least once a minute.
  struct reading {
    double count = 0;
    double sum = 0;
    double recent_max = 0;
    double recent_mean = 0;
  };

  /// This takes no lock.
  void add(std::chrono::nanoseconds took) noexcept;
  reading read();

private:
  std::atomic<std::int64_t> count_{0}, sum_ns_{0}, max_ns_{0};
  std::mutex readers_;
  /// The readings at the start of the previous and the current minute.
  std::array<reading, 2> marks_{};
  std::chrono::steady_clock::time_point marked_at_{};
};

struct push_tallies {
  tally sent;     ///< includes retries
  tally repeated; ///< rejected, or not acknowledged in time
  tally pending;
  timing acknowledged;
};

/// Measures one push to an SDK, from the change to the client's acknowledgment.
/// The sender of the push owns it and uses it on one thread.
class push_meter {
public:
  /// `of` is null for a kind of push that is not counted.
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
  tally empty_pushes;           ///< pushes of services without instances
  tally listens, subscriptions; ///< counts only SDKs with streams
  tally long_polls, polled_configs;
  tally sdk_registrations, sdk_deregistrations;
  tally sdk_calls_waiting;
  tally store_stops;
};

process_tallies& tallies() noexcept;

} // namespace muster::api
