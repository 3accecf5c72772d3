#include "actors/node/settings/queued_sink.hpp"

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdio>
#include <deque>
#include <exception>
#include <mutex>
#include <utility>

#include <pthread.h>
#include <unistd.h>

#include <spdlog/details/log_msg_buffer.h>

namespace muster::logging {

namespace {

constexpr std::size_t queued_bytes_max = std::size_t{8} << 20U;
/// All flushes of a period wait this long in total, because a destination that
/// is slow for every line would otherwise hold up every thread that logs.
constexpr std::chrono::milliseconds flush_budget{100};
constexpr std::chrono::milliseconds flush_period{1'000};
constexpr std::chrono::milliseconds drain_timeout{2'000};

std::atomic<std::uint64_t> dropped_line_count{0};

std::size_t queued_size(const spdlog::details::log_msg& line) {
  return sizeof(spdlog::details::log_msg_buffer) + line.payload.size();
}

} // namespace

struct queued_sink::line_queue {
  spdlog::sink_ptr destination;
  std::mutex mutex;
  std::condition_variable has_work;
  std::condition_variable is_drained;
  /// The first line stays here while it is being written.
  std::deque<spdlog::details::log_msg_buffer> lines;
  std::size_t bytes = 0;
  std::uint64_t unreported_drops = 0;
  std::chrono::steady_clock::time_point period_ends;
  std::chrono::nanoseconds budget_left{};
  bool is_stalled = false;
  bool is_closed = false;
  /// Only the writer uses this.
  bool is_failing = false;

  void push(const spdlog::details::log_msg& line) {
    bytes += queued_size(line);
    lines.emplace_back(line);
  }

  bool wait_until_drained(std::unique_lock<std::mutex>& lock,
                          std::chrono::nanoseconds timeout) {
    return is_drained.wait_for(lock, timeout, [this] { return lines.empty(); });
  }

  void write(const spdlog::details::log_msg& line) {
    try {
      destination->log(line);
      is_failing = false;
    } catch (const std::exception& failure) {
      ++dropped_line_count;
      if (!std::exchange(is_failing, true))
        ::dprintf(STDERR_FILENO, "log lines are lost: %s\n", failure.what());
    }
  }

  void run() {
    ::pthread_setname_np(::pthread_self(), "log-output");
    std::unique_lock lock(mutex);
    while (true) {
      has_work.wait(lock, [this] { return is_closed || !lines.empty(); });
      if (is_closed)
        return;
      const auto& line = lines.front();
      lock.unlock();
      write(line);
      lock.lock();
      bytes -= queued_size(line);
      lines.pop_front();
      if (lines.empty() && unreported_drops != 0)
        push({"", spdlog::level::warn,
              std::to_string(std::exchange(unreported_drops, 0))
                  + " log lines were dropped, because this destination was "
                    "too slow"});
      if (lines.empty()) {
        is_stalled = false;
        is_drained.notify_all();
      }
    }
  }
};

queued_sink::queued_sink(spdlog::sink_ptr destination)
    : queue_(std::make_shared<line_queue>()) {
  queue_->destination = std::move(destination);
  writer_ = std::thread([queue = queue_] { queue->run(); });
}

queued_sink::~queued_sink() {
  const bool is_idle = drain();
  {
    const std::lock_guard lock(queue_->mutex);
    queue_->is_closed = true;
  }
  queue_->has_work.notify_one();
  if (is_idle)
    writer_.join();
  else
    writer_.detach();
}

void queued_sink::log(const spdlog::details::log_msg& line) {
  {
    const std::lock_guard lock(queue_->mutex);
    if (queue_->bytes >= queued_bytes_max) {
      ++queue_->unreported_drops;
      ++dropped_line_count;
      return;
    }
    queue_->push(line);
  }
  queue_->has_work.notify_one();
}

void queued_sink::flush() {
  std::unique_lock lock(queue_->mutex);
  const auto began = std::chrono::steady_clock::now();
  if (began >= queue_->period_ends) {
    queue_->period_ends = began + flush_period;
    queue_->budget_left = flush_budget;
  }
  if (queue_->is_stalled || queue_->budget_left.count() <= 0)
    return;
  queue_->is_stalled = !queue_->wait_until_drained(lock, queue_->budget_left);
  queue_->budget_left -= std::chrono::steady_clock::now() - began;
}

bool queued_sink::drain() {
  std::unique_lock lock(queue_->mutex);
  return queue_->wait_until_drained(lock, drain_timeout);
}

void queued_sink::set_pattern(const std::string& pattern) {
  queue_->destination->set_pattern(pattern);
}

void queued_sink::set_formatter(std::unique_ptr<spdlog::formatter> formatter) {
  queue_->destination->set_formatter(std::move(formatter));
}

std::uint64_t queued_sink::dropped_lines() {
  return dropped_line_count;
}

} // namespace muster::logging
