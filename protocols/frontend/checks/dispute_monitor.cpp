#include "protocols/frontend/checks/dispute_monitor.hpp"

#include <vector>

#include <spdlog/spdlog.h>

namespace muster::frontend {

std::shared_ptr<dispute_monitor>
dispute_monitor::create(common::metrics_registry& metrics) {
  auto monitor = std::make_shared<dispute_monitor>();
  metrics.add_value(
      "muster_checks_disputed",
      "Health checks that fail from this node and pass from another member",
      "gauge", [monitor] {
        return static_cast<double>(sum_of(*monitor->findings_.load()).checks);
      });
  metrics.add_warnings([monitor](std::vector<common::warning>& to) {
    if (const auto sum = sum_of(*monitor->findings_.load()); sum.checks > 0)
      to.push_back({"member_cannot_reach_targets", message_of(sum)});
  });
  return monitor;
}

void dispute_monitor::report(const std::string& product, const finding& found) {
  auto before = findings_.load();
  std::shared_ptr<findings> after;
  do {
    after = std::make_shared<findings>(*before);
    (*after)[product] = found;
  } while (!findings_.compare_exchange(before, after));
  const bool was_disputed = sum_of(*before).checks > 0;
  const auto sum = sum_of(*after);
  if (sum.checks > 0 && !was_disputed)
    spdlog::warn("{}", message_of(sum));
  else if (sum.checks == 0 && was_disputed)
    spdlog::info("other members no longer contradict this member's health "
                 "check probes");
}

dispute_monitor::finding dispute_monitor::sum_of(const findings& all) {
  finding sum;
  for (const auto& [product, found] : all)
    if (sum.checks == 0)
      sum = found;
    else
      sum.checks += found.checks;
  return sum;
}

std::string dispute_monitor::message_of(const finding& found) {
  return fmt::format(
      "Member {0} cannot reach the {2} of {1} health {3} that other members "
      "reach. For example, {4} fails from it and passes from {5}. The services "
      "stay healthy. Compare the firewall rules, routes, DNS and allowed check "
      "networks of {0} with those of {5}.",
      found.member, found.checks, found.checks == 1 ? "target" : "targets",
      found.checks == 1 ? "check" : "checks", found.example_target,
      found.reached_by);
}

} // namespace muster::frontend
