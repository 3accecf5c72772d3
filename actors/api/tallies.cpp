#include "actors/api/tallies.hpp"

#include <algorithm>

namespace muster::api {

using std::chrono::steady_clock;

namespace {

double in_seconds(std::int64_t ns) noexcept {
  return static_cast<double>(ns) / 1e9;
}

} // namespace

void timing::add(std::chrono::nanoseconds took) noexcept {
  constexpr auto relaxed = std::memory_order_relaxed;
  count_.fetch_add(1, relaxed);
  sum_ns_.fetch_add(took.count(), relaxed);
  for (auto most = max_ns_.load(relaxed); most < took.count();)
    if (max_ns_.compare_exchange_weak(most, took.count(), relaxed))
      break;
}

timing::reading timing::read() {
  const std::lock_guard lock(readers_);
  reading out{static_cast<double>(count_), in_seconds(sum_ns_)};
  auto& [older, newer] = marks_;
  if (const auto now = steady_clock::now();
      now - marked_at_ >= std::chrono::minutes(1)) {
    marked_at_ = now;
    older = std::exchange(newer, out);
    newer.recent_max = in_seconds(max_ns_.exchange(0));
  }
  out.recent_max = std::max(newer.recent_max, in_seconds(max_ns_));
  if (out.count > older.count)
    out.recent_mean = (out.sum - older.sum) / (out.count - older.count);
  return out;
}

push_meter::push_meter(push_tallies* of) noexcept : of_(of) {
  if (of_ == nullptr)
    return;
  pending_ = tally_share(of_->pending);
  since_ = steady_clock::now();
}

void push_meter::sent() noexcept {
  if (of_ == nullptr)
    return;
  of_->sent.add();
  if (std::exchange(was_sent_, true))
    of_->repeated.add();
}

void push_meter::acknowledged() noexcept {
  if (of_ != nullptr)
    of_->acknowledged.add(steady_clock::now() - since_);
}

process_tallies& tallies() noexcept {
  static process_tallies all;
  return all;
}

} // namespace muster::api
