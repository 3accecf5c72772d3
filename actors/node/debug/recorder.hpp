#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <future>
#include <mutex>
#include <string>
#include <thread>
#include <utility>

#include "actors/core/base/result.hpp"
#include "actors/node/debug/code_map.hpp"

namespace muster::debug {

/// Records this node's part of a debug archive on its own thread (README.md).
/// A process needs only one. Any thread may use it.
class recorder {
public:
  /// Receives a ZIP archive, on any thread.
  using receiver = std::function<void(result<std::string>)>;

  /// `read_metrics` returns them in Prometheus' text format. It may block.
  explicit recorder(std::function<std::string()> read_metrics)
      : read_metrics_(std::move(read_metrics)) {}

  /// Returns at once, and calls `done` at most about 5 seconds after
  /// `duration`. Fails with `failed_precondition` during another recording.
  void start(std::chrono::seconds duration, const receiver& done);

  /// Ends the current recording with what it has, and refuses further ones.
  void stop();

private:
  class recording;

  const std::function<std::string()> read_metrics_;
  /// The steps that can hang on a disk. One that is still running from an
  /// earlier recording is not started again, so threads cannot pile up.
  std::future<std::string> metrics_step_;
  std::future<function_names> names_step_;

  std::atomic<bool> is_recording_{false};
  /// Guards the members below.
  std::mutex mutex_;
  bool is_stopped_ = false;
  std::jthread thread_;
};

} // namespace muster::debug
