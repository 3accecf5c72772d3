#include "protocols/transport/http/access_log.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <spdlog/spdlog.h>

#include "protocols/common/metric_list.hpp"

namespace muster::http {

namespace {

constexpr std::size_t queue_bytes_max = std::size_t{8} << 20U;
/// Lines are collected for this long, so that one write covers many.
constexpr milliseconds gather_time{50};

} // namespace

access_log::access_log(access_pattern pattern, writer to)
    : pattern_(std::move(pattern)), to_(std::move(to)),
      thread_([this] { run(); }) {
  current_ = this;
}

access_log::~access_log() {
  current_ = nullptr;
  {
    const std::lock_guard lock(mutex_);
    ends_ = true;
  }
  changed_.notify_one();
  thread_.join();
}

void access_log::add(const access_entry& entry) {
  thread_local std::string line;
  line.clear();
  pattern_.append_line(line, entry);
  const std::lock_guard lock(mutex_);
  if (queue_.size() + line.size() > queue_bytes_max)
    return lost_by_queue_.add();
  if (queue_.empty())
    changed_.notify_one();
  queue_ += line;
}

void access_log::run() {
  std::string lines;
  for (bool is_last = false; !is_last;) {
    write(lines);
    lines.clear();
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, std::chrono::hours(1),
                      [this] { return ends_ || !queue_.empty(); });
    is_last = changed_.wait_for(lock, gather_time, [this] { return ends_; });
    lines.swap(queue_);
  }
  write(lines);
}

void access_log::write(std::string_view lines) {
  const auto done = to_(lines);
  if (!done && !has_warned_)
    spdlog::warn("cannot write the access log: {}", done.error().message);
  if (done && has_warned_)
    spdlog::info("writing the access log works again");
  has_warned_ = !done;
  (done ? written_ : lost_by_file_).add(std::ranges::count(lines, '\n'));
}

std::vector<prometheus::MetricFamily> access_log::Collect() const {
  common::metric_list out;
  out.counter("muster_access_log_lines_total",
              "Lines written to the access log", written_.get());
  for (const auto& [where, lost] :
       {std::pair{"queue", &lost_by_queue_}, {"file", &lost_by_file_}})
    out.counter(
        "muster_access_log_lost_total",
        "Access log lines lost because the queue was full or a write failed",
        lost->get(), {{"where", where}});
  return out.take();
}

} // namespace muster::http
