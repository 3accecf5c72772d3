#pragma once

#include <atomic>
#include <cstdint>
#include <future>
#include <memory>
#include <thread>

#include "protocols/base/async/batch_queue.hpp"
#include "protocols/outbound/otlp/encoding.hpp"
#include "protocols/outbound/otlp/transport.hpp"

namespace muster::otlp {

/// Sends trace spans from any thread to an OpenTelemetry collector, on its own
/// thread. Spans that do not fit into the queue are dropped and counted.
class exporter final : public trace::sink {
public:
  struct counts {
    std::atomic<std::uint64_t> exported, queue_full, undelivered, rejected;
  };

  exporter(std::unique_ptr<transport> by, const batching& rules,
           texts resource);
  /// Sends the remaining spans, waiting at most `stop_timeout`.
  ~exporter() override;

  void take(std::unique_ptr<trace::span_record> finished) noexcept override;
  const counts& figures() const noexcept { return counts_; }

private:
  void run(const std::stop_token& stop);
  /// Waits for a batch. An empty one means that all is sent and no more follow.
  batch next();
  delivery deliver(const std::string& request, const std::stop_token& stop);
  void account(const delivery& done, std::uint64_t spans);
  void log_export_failure(const std::string& reason);

  const std::unique_ptr<transport> by_;
  const batching rules_;
  const texts resource_;
  counts counts_;
  steady_time quiet_until_{}; ///< suppresses log messages

  /// Spans end on every thread, also in the actor system and after it has
  /// stopped, so an actor cannot own the queue.
  common::batch_queue<std::unique_ptr<trace::span_record>> queue_;
  std::promise<void> ended_;
  const std::future<void> end_ = ended_.get_future();
  std::jthread thread_;
};

} // namespace muster::otlp
