#include "protocols/frontend/http/access_log.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include <spdlog/spdlog.h>

#include "protocols/base/metrics/metric_list.hpp"

namespace muster::http {

namespace {

constexpr std::size_t queue_bytes_max = std::size_t{8} << 20U;
/// Lines are collected for this long, so that one write covers many.
constexpr milliseconds gather_time{50};

} // namespace

access_log::access_log(access_pattern pattern, writer to)
    : pattern_(std::move(pattern)), to_(std::move(to)), queue_(queue_bytes_max),
      thread_([this] { run(); }) {
  current_ = this;
}

access_log::~access_log() {
  current_ = nullptr;
  queue_.interrupt();
  thread_.join();
}

void access_log::add(const access_entry& entry) {
  thread_local std::string line;
  line.clear();
  pattern_.append_line(line, entry);
  if (queue_.push_all(line) == common::push_result::full)
    lost_by_queue_.add();
}

void access_log::run() {
  write("");
  std::vector<char> lines;
  for (bool is_running = true; is_running;) {
    is_running = queue_.wait_for_batch(std::chrono::hours(1))
                 && queue_.pause(gather_time);
    lines = queue_.take_all(std::move(lines));
    write({lines.data(), lines.size()});
  }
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
