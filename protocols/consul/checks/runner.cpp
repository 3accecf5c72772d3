#include "protocols/consul/checks/runner.hpp"

#include <stop_token>
#include <thread>
#include <utility>

#include "protocols/consul/checks/prober.hpp"
#include "protocols/consul/checks/schedule.hpp"

namespace muster::consul::checks {

namespace {

/// A time to live ends two of these late at most: one until its renewal is
/// seen, one until its end is.
constexpr milliseconds tick{50};
constexpr milliseconds idle_tick{100};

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

  void step() {
    // Before the time is read, so that no renewal is dated too early.
    auto book = parts_.book();
    const auto due = schedule_.step(std::move(book), parts_.members(),
                                    parts_.time.steady(), parts_.time.wall());
    for (const auto& change : due.changes)
      parts_.propose(change);
    for (const auto& order : due.probes)
      prober_->begin(
          *order.check, order.host_address,
          [this, ticket = order.ticket](std::optional<finding> what) {
            schedule_.found(ticket, std::move(what), parts_.time.steady());
          });
  }

  runner_parts parts_;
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
