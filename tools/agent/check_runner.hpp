#pragma once

#include <functional>
#include <stop_token>

#include "protocols/apis/consul/checks/schedule.hpp"
#include "protocols/outbound/probing/name_cache.hpp"
#include "tools/agent/host_catalog.hpp"
#include "tools/agent/notifier.hpp"

namespace muster::agent {

/// Runs the host's checks with the server's schedule and probes, and writes
/// their results to the host's catalog.
class check_runner {
public:
  /// `on_change` is called after the runner has changed the catalog.
  check_runner(host_catalog& checked, std::function<void()> on_change)
      : catalog_(checked), on_change_(std::move(on_change)) {}

  awaitable<void> run();
  /// Waits briefly until the catalog has the first result of each probe.
  awaitable<void> wait_for_first_results();
  /// Call it after the catalog has changed.
  void wake() { wake_.notify_all(); }
  /// Cancels the probes, and kills the scripts that are running.
  void stop();

private:
  awaitable<void> run_check(consul::checks::schedule::order order);
  awaitable<std::optional<consul::checks::finding>>
  probe(const pb::CheckRecord& check);

  host_catalog& catalog_;
  std::function<void()> on_change_;
  /// Until its first probe, a healthy service would get no calls.
  consul::checks::schedule schedule_{milliseconds{0}};
  std::size_t running_ = 0;
  bool has_results_ = false;
  probing::name_cache names_{nullptr};
  std::stop_source stop_;
  notifier wake_, idle_;
};

} // namespace muster::agent
