#include "protocols/base/async/call_window.hpp"

#include <algorithm>
#include <utility>

namespace muster::common {

namespace {

/// How long the admitted calls may take. With the wait for a turn, that stays
/// below the 3 seconds after which SDKs give up.
constexpr std::chrono::milliseconds tolerated_backlog{500};
/// A process that is short of CPU time finishes its calls in rare batches.
constexpr std::chrono::seconds longest_batch{1};

} // namespace

void call_window::counts::add(call_kind kind) noexcept {
  ++all;
  ordinary += kind == call_kind::ordinary ? 1 : 0;
}

void call_window::counts::remove(call_kind kind) noexcept {
  --all;
  ordinary -= kind == call_kind::ordinary ? 1 : 0;
}

void call_window::counts::operator+=(counts other) noexcept {
  all += other.all;
  ordinary += other.ordinary;
}

call_window::ticket call_window::begin(call_kind kind) noexcept {
  unfinished_.add(kind);
  unfinished_by_period_[period_ % counted_periods].add(kind);
  return {.period = period_, .kind = kind};
}

void call_window::end(ticket began) noexcept {
  if (began.period < first_counted_)
    return drained_forgotten_.add(began.kind);
  const auto period = std::max(began.period, oldest_period());
  unfinished_.remove(began.kind);
  unfinished_by_period_[period % counted_periods].remove(began.kind);
  if (began.period != period_)
    drained_.add(began.kind);
}

void call_window::start_reviews() noexcept {
  since_progress_ = {};
  begin_period(old_calls::forget);
}

void call_window::review(duration elapsed,
                         const std::function<bool()>& is_short_of_cpu) {
  since_progress_ += std::max<duration>(elapsed, review_interval);
  const bool is_fast = has_progress() && affordable() >= carried_.ordinary;
  const bool is_starved = !is_fast && is_short_of_cpu();
  if (is_starved)
    review_starved();
  else if (!has_progress())
    forget_if_full();
  else
    widen_by(is_fast ? width_ / 4 : width_);
  if (has_progress())
    since_progress_ = {};
  begin_period(is_starved ? old_calls::keep : old_calls::forget);
}

/// Even the oldest calls are probably waiting for a processor. To take them for
/// stuck would admit more, and make the backlog grow without end.
void call_window::review_starved() noexcept {
  drained_ += drained_forgotten_;
  if (has_progress()) {
    // One period can be unlucky, so it at most halves the window.
    width_ = std::max(
        {narrowest, affordable(), std::min(width_, carried_.ordinary) / 2});
  } else if (since_progress_ > longest_batch) {
    forget_if_full();
  }
}

std::size_t call_window::affordable() const noexcept {
  return static_cast<std::size_t>(static_cast<duration::rep>(drained_.ordinary)
                                  * tolerated_backlog / since_progress_);
}

void call_window::widen_by(std::size_t calls) noexcept {
  width_ = width_ < fixed_limit_ ? width_ + calls : unlimited;
}

void call_window::forget_if_full() noexcept {
  if (!is_full())
    return;
  unfinished_by_period_ = {};
  unfinished_ = {};
  first_counted_ = period_ + 1;
  since_progress_ = {};
  widen_by(width_);
}

void call_window::begin_period(old_calls treatment) noexcept {
  const auto old =
      std::exchange(unfinished_by_period_[++period_ % counted_periods], {});
  if (treatment == old_calls::keep) {
    unfinished_by_period_[oldest_period() % counted_periods] += old;
  } else {
    unfinished_.all -= old.all;
    unfinished_.ordinary -= old.ordinary;
    first_counted_ = std::max(first_counted_, oldest_period());
  }
  carried_ = unfinished_;
  drained_ = {};
  drained_forgotten_ = {};
}

} // namespace muster::common
