#include "protocols/apis/bridge/sync/blockers.hpp"

#include <string>
#include <vector>

#include "actors/core/base/join.hpp"
#include "protocols/apis/bridge/sync/context.hpp"

namespace muster::bridge {

namespace {

struct blocker_list {
  std::vector<std::string> reasons;
  /// Whether any of them concerns more than consumers.
  bool needs_force = false;
  bool has_unlisted_consumers = false;

  void add(const char* subject, std::uint32_t count) {
    if (count > 0)
      reasons.push_back(subject + (": " + std::to_string(count)));
  }
};

blocker_list blockers_of(const wire::BridgeStatus& status,
                         bool have_consumers_moved = false) {
  if (status.state() == "removing")
    return {};
  if (status.state() != "running")
    return {{"the bridge is " + status.state()
             + ", so it does not know who uses the old system"},
            true};
  std::uint32_t following = 0;
  std::uint32_t listeners = 0;
  std::uint32_t late_releases = 0;
  bool knows_consumers = status.has_remote_consumers();
  for (const auto& scope : status.scopes()) {
    following += scope.writable() == wire::REMOTE ? 1U : 0U;
    if (kind_of(status.system()).is_one_way && scope.writable() == wire::MUSTER)
      late_releases += scope.differences();
    listeners += scope.remote_listeners();
    knows_consumers = knows_consumers && scope.has_remote_listeners();
  }
  blocker_list found;
  found.add("providers in the old system", status.remote_providers());
  found.add("scopes that have not been cut over", following);
  found.add("releases in the old system since the cutover", late_releases);
  found.add("conflicts to apply or discard", status.conflicts());
  found.add("changes that wait for confirmation", status.held_removals());
  found.needs_force = !found.reasons.empty();
  if (have_consumers_moved)
    return found;
  found.add("subscriptions in the old system", status.remote_consumers());
  found.add("config listeners in the old system", listeners);
  if (knows_consumers)
    return found;
  found.has_unlisted_consumers = !kind_of(status.system()).lists_consumers;
  found.reasons.emplace_back(
      found.has_unlisted_consumers
          ? "the old system does not list its consumers"
          : "the consumers in the old system have not been counted yet");
  return found;
}

} // namespace

void add_blockers(wire::BridgeStatus& status) {
  auto found = blockers_of(status);
  if (found.has_unlisted_consumers)
    found.reasons.back() +=
        "; once all have moved, remove the bridge with --consumers-moved";
  for (auto& reason : found.reasons)
    status.add_blockers(std::move(reason));
}

result<void> check_removal(const wire::BridgeStatus& status,
                           bool have_consumers_moved) {
  const auto found = blockers_of(status, have_consumers_moved);
  if (found.reasons.empty())
    return {};
  return fail(
      errc::failed_precondition,
      "the bridge is still needed (" + join(found.reasons, "; ") + "). "
          + (found.needs_force
                 ? "Use --force to remove it anyway"
                 : "If all consumers have moved, use --consumers-moved"));
}

} // namespace muster::bridge
