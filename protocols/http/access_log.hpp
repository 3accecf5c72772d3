#pragma once

#include <atomic>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include <prometheus/collectable.h>

#include "actors/api/tallies.hpp"
#include "actors/core/base/result.hpp"
#include "protocols/http/access_pattern.hpp"

namespace muster::http {

/// A line for each request to any HTTP server of the process, for as long as
/// this lives. There is one at most, and it outlives the servers' threads.
///
/// A thread of its own writes. No request waits for it: what the queue has no
/// room for, or the file does not take, is dropped and counted.
class access_log final : public prometheus::Collectable {
public:
  /// Takes whole lines. At the start and in idle hours it is called with none.
  using writer = std::function<result<void>(std::string_view lines)>;

  access_log(access_pattern pattern, writer to);
  /// Writes what is queued.
  ~access_log() override;

  /// Null: there is none.
  static access_log* current() noexcept {
    return current_.load(std::memory_order_acquire);
  }

  /// Any thread.
  void add(const access_entry& entry);
  std::vector<prometheus::MetricFamily> Collect() const override;

private:
  void run();
  void write(std::string_view lines);

  static inline std::atomic<access_log*> current_{nullptr};

  api::tally written_, lost_by_queue_, lost_by_file_;
  const access_pattern pattern_;
  const writer to_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::string queue_;
  bool ends_ = false;
  bool has_warned_ = false; ///< of the writing thread
  std::thread thread_;
};

} // namespace muster::http
