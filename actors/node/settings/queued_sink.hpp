#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <thread>

#include <spdlog/sinks/sink.h>

namespace muster::logging {

/// Writes to a log destination on a thread of its own, so that a hung disk or a
/// pipe that nobody reads stops no other thread. Lines that exceed its queue
/// are dropped and counted. It is thread-safe.
///
/// spdlog's asynchronous logger can neither flush nor stop with a timeout.
class queued_sink final : public spdlog::sinks::sink {
public:
  explicit queued_sink(spdlog::sink_ptr destination);
  /// Abandons the thread if the destination hangs.
  ~queued_sink() override;
  queued_sink(const queued_sink&) = delete;
  queued_sink& operator=(const queued_sink&) = delete;

  void log(const spdlog::details::log_msg& line) override;
  /// Waits briefly for the queue, so that a crash loses no line. After a
  /// timeout, it does not wait again until the destination has caught up.
  void flush() override;
  /// Waits longer, before the process ends. Returns false after a timeout.
  bool drain();

  void set_pattern(const std::string& pattern) override;
  void set_formatter(std::unique_ptr<spdlog::formatter> formatter) override;

  /// The lines that all such sinks have dropped or failed to write.
  static std::uint64_t dropped_lines();

private:
  struct line_queue;

  std::shared_ptr<line_queue> queue_;
  std::thread writer_;
};

} // namespace muster::logging
