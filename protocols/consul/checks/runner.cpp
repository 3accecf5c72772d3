#include "protocols/consul/checks/runner.hpp"

#include <algorithm>
#include <optional>
#include <stop_token>
#include <thread>
#include <utility>

#include "actors/core/base/outage_detector.hpp"
#include "protocols/consul/checks/prober.hpp"
#include "protocols/consul/checks/schedule.hpp"

namespace muster::consul::checks {

namespace {

/// A time to live ends two of these late at most: one until its renewal is
/// seen, one until its end is.
constexpr milliseconds tick{50};
constexpr milliseconds idle_tick{100};
/// Any more time between two steps is a pause of the process, in which it could
/// not receive heartbeats. Timers do not count it.
constexpr milliseconds step_time_max{250};

class threaded_runner final : public runner {
public:
  threaded_runner(runner_parts parts, networks allowed)
      : parts_(std::move(parts)),
        prober_(prober::make({.allowed = std::move(allowed)})),
        thread_([this](const std::stop_token& stop) { run(stop); }) {}

private:
  void run(const std::stop_token& stop) {
    const std::stop_callback on_stop(stop, [this] { prober_->stop(); });
    while (!stop.stop_requested()) {
      step();
      prober_->run_for(schedule_.empty() ? idle_tick : tick);
    }
  }

  /// The length of all pauses so far.
  milliseconds paused(steady_time now) const {
    return paused_
           + std::max(now - steps_.polled_at() - step_time_max,
                      milliseconds{0});
  }

  void step() {
    // Before the time is read, so that no renewal is dated too early.
    auto book = parts_.book();
    const auto now = parts_.time.steady();
    paused_ = paused(now);
    // All timers restart, as they do after a time without a leader.
    if (steps_.poll(now))
      book = nullptr;
    const auto due = schedule_.step(std::move(book), parts_.members(),
                                    now - paused_, parts_.time.wall());
    if (!due.changes.empty())
      parts_.propose(due.changes);
    for (const auto& order : due.probes)
      begin(order);
  }

  void begin(const schedule::order& order) {
    const auto timeout = span_of(order.check->probe().timeout_ms());
    prober_->begin(*order.check, order.host_address,
                   [this, ticket = order.ticket, timeout,
                    before = paused_](std::optional<finding> what) {
                     const auto now = parts_.time.steady();
                     // A timeout may be due to the pause and not to the target.
                     if (what && what->status == critical
                         && paused(now) - before > timeout / 2)
                       what.reset();
                     schedule_.found(ticket, std::move(what),
                                     now - paused(now));
                   });
  }

  runner_parts parts_;
  outage_detector steps_{parts_.time.steady()};
  milliseconds paused_{0}; ///< until the last step
  schedule schedule_;
  std::unique_ptr<prober> prober_;
  std::jthread thread_; ///< last: it ends before what it uses
};

} // namespace

result<std::unique_ptr<runner>> runner::start(runner_parts parts) {
  auto allowed = networks::parse(parts.networks);
  if (!allowed)
    return std::unexpected(allowed.error());
  return std::make_unique<threaded_runner>(std::move(parts),
                                           std::move(*allowed));
}

} // namespace muster::consul::checks
