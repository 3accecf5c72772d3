#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <memory>
#include <mutex>
#include <thread>

#include "protocols/otlp/encoding.hpp"
#include "protocols/otlp/transport.hpp"

namespace muster::otlp {

/// Takes spans from any thread, and sends them on one of its own. What does not
/// fit into the queue is dropped and counted.
class exporter final : public trace::sink {
public:
  /// Of spans.
  struct counts {
    std::atomic<std::uint64_t> exported, queue_full, undelivered, rejected;
  };

  exporter(std::unique_ptr<transport> by, const batching& rules,
           texts resource);
  /// Sends what is left, for `stop_timeout` at most.
  ~exporter() override;

  void take(std::unique_ptr<trace::span_record> finished) noexcept override;
  const counts& figures() const noexcept { return counts_; }

private:
  void run(const std::stop_token& stop);
  /// Waits for it. Empty: all was sent, and no more is to come.
  batch next();
  delivery deliver(const std::string& request, const std::stop_token& stop);
  void account(const delivery& done, std::uint64_t spans);
  void complain(const std::string& reason);

  const std::unique_ptr<transport> by_;
  const batching rules_;
  const texts resource_;
  counts counts_;
  steady_time quiet_until_{}; ///< of the log

  /// Spans end on every thread, also in the actor system and after it has
  /// stopped, so an actor cannot own the queue.
  std::mutex mutex_;
  std::condition_variable changed_;
  batch queue_;
  bool is_closing_ = false;
  bool has_ended_ = false;
  std::jthread thread_;
};

} // namespace muster::otlp
