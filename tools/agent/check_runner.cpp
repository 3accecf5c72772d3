#include "tools/agent/check_runner.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include <spdlog/spdlog.h>

#include "protocols/apis/consul/checks/probe.hpp"
#include "protocols/apis/consul/v1/base/values.hpp"
#include "protocols/apis/consul/v1/services/views.hpp"
#include "tools/agent/script.hpp"

namespace muster::agent {

namespace {

namespace checks = consul::checks;

/// As on a node, except that a wildcard address means this host.
bool may_probe(const std::string& ip) {
  return ip == "0.0.0.0" || ip == "::" || probing::may_be_checked({}, ip);
}

} // namespace

awaitable<void> check_runner::run() {
  const auto executor = co_await asio::this_coro::executor;
  while (!stop_.stop_requested()) {
    const auto& members = catalog_.members();
    auto due = schedule_.step(catalog_.snapshot(), members, steady_now(),
                              system_clock().wall(), {members->self, 0});
    bool has_changed = false;
    for (const auto& change : due.changes) {
      const auto& update = change.check_update();
      const auto check = catalog_.node().checks.get(update.id());
      if (check && is_remote_alias(*check))
        continue;
      if (check && check->status() != update.status())
        spdlog::info("the check {} is now {}", v1::quote(update.id()),
                     v1::status_text(update.status()));
      if (change.has_deregistration())
        spdlog::warn("removing the service {}, which has been critical for too "
                     "long",
                     v1::quote(change.deregistration().service_id()));
      catalog_.apply(change);
      has_changed = true;
    }
    running_ += due.probes.size();
    if (running_ == 0 && !std::exchange(has_results_, true))
      idle_.notify_all();
    for (auto& order : due.probes)
      spawn(executor, run_check(std::move(order)));
    if (has_changed)
      on_change_();
    else
      co_await wake_.wait_until(
          std::min(schedule_.next_due(), steady_now() + idle_wait));
  }
}

awaitable<void> check_runner::wait_for_first_results() {
  constexpr milliseconds wait_max{2'000};
  co_await idle_.wait_until(steady_now() + wait_max,
                            [this] { return has_results_; });
}

void check_runner::stop() {
  stop_.request_stop();
  wake();
}

awaitable<void> check_runner::run_check(checks::schedule::order order) {
  std::optional<checks::finding> found;
  if (order.check->type() == v1::script_check)
    found = co_await run_script(order.check->probe(), stop_.get_token());
  else
    found = co_await probe(*order.check);
  --running_;
  schedule_.found(order.ticket, std::move(found), steady_now());
  wake();
}

awaitable<std::optional<checks::finding>>
check_runner::probe(const pb::CheckRecord& check) {
  const probing::networks unrestricted;
  auto request = checks::request_of(check, {}, unrestricted, names_);
  if (!request)
    co_return checks::finding{checks::critical, request.error().message};
  // A node replaces loopback by the host's address, but this is the host.
  request->addresses = {.allows = &may_probe};
  const auto report =
      co_await outbound::probes::run(std::move(*request), stop_.get_token());
  co_return checks::finding_of(check, report);
}

} // namespace muster::agent
