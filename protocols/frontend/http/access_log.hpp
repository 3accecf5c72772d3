#pragma once

#include <atomic>
#include <functional>
#include <string_view>
#include <thread>
#include <vector>

#include <prometheus/collectable.h>

#include "actors/api/tallies.hpp"
#include "actors/core/base/result.hpp"
#include "protocols/base/async/batch_queue.hpp"
#include "protocols/frontend/http/access_pattern.hpp"

namespace muster::http {

/// Logs a line for each request to any HTTP server of the process. There is at
/// most one instance, and it must outlive the servers' threads.
///
/// It writes on its own thread, so no request waits for it. Lines that do not
/// fit into the queue or cannot be written are dropped and counted.
class access_log final : public prometheus::Collectable {
public:
  /// Receives whole lines. At startup and in idle hours it is called with none.
  using writer = std::function<result<void>(std::string_view lines)>;

  access_log(access_pattern pattern, writer to);
  /// Flushes the queue.
  ~access_log() override;

  /// Returns null if there is no access log.
  static access_log* current() noexcept {
    return current_.load(std::memory_order_acquire);
  }

  /// This is thread-safe.
  void add(const access_entry& entry);
  std::vector<prometheus::MetricFamily> Collect() const override;

private:
  void run();
  void write(std::string_view lines);

  static inline std::atomic<access_log*> current_{nullptr};

  api::tally written_, lost_by_queue_, lost_by_file_;
  const access_pattern pattern_;
  const writer to_;
  common::batch_queue<char> queue_;
  bool has_warned_ = false; ///< used only by the writing thread
  std::thread thread_;
};

} // namespace muster::http
