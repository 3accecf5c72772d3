#include "protocols/apis/consul/agents/contact_table.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>

#include "protocols/apis/consul/agents/timing.hpp"

namespace muster::agents {

namespace {

/// A new leader still learns of a clean stop that preceded its election.
constexpr milliseconds contact_lifetime = 2 * reconnect_grace;

std::uint64_t elapsed_ms(steady_time since, steady_time now) {
  return static_cast<std::uint64_t>(
      std::chrono::floor<milliseconds>(std::max(since, now) - since).count());
}

} // namespace

void contact_table::record(const std::string& node, bool is_leaving,
                           steady_time now) {
  contacts_.update(node, [&](std::optional<contact>& last) {
    if (!last)
      last.emplace(node);
    last->heard_at = now;
    last->is_leaving = is_leaving;
  });
}

wire::ContactReport contact_table::report(steady_time now) {
  // The process may have been paused, or its agents told to move.
  if (!is_reporting(now))
    listening_since_ = now;
  asked_at_ = now;
  contacts_.erase_oldest_while([now](const contact& last) {
    return now - last.heard_at > contact_lifetime;
  });
  wire::ContactReport out;
  out.set_listening_ms(elapsed_ms(listening_since_, now));
  contacts_.for_each([&](const contact& last) {
    auto& entry = *out.add_contacts();
    entry.set_node(last.node);
    entry.set_age_ms(
        static_cast<std::uint32_t>(elapsed_ms(last.heard_at, now)));
    entry.set_is_leaving(last.is_leaving);
  });
  return out;
}

bool contact_table::is_reporting(steady_time now) const {
  const steady_time asked_at = asked_at_;
  return asked_at != steady_time{} && now - asked_at <= report_overdue;
}

} // namespace muster::agents
