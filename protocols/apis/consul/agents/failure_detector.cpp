#include "protocols/apis/consul/agents/failure_detector.hpp"

#include <algorithm>

#include "protocols/apis/consul/agents/timing.hpp"

namespace muster::agents {

namespace {

/// Hosts that lose contact together have all been silent for this long when the
/// first of them times out.
constexpr milliseconds suspect_after = 2 * heartbeat_interval;
/// Failures within this time count as one event.
constexpr milliseconds mass_failure_window{60'000};
constexpr std::size_t mass_failure_hosts_min = 3;
/// A member that keeps coming and going cannot keep a dead host alive.
constexpr milliseconds silence_max{60'000};

} // namespace

failure_detector::verdicts failure_detector::judge(const round& input) {
  const bool has_majority = 2 * input.reports.size() > input.member_count;
  if (++round_number_ == 1 || !has_majority
      || input.answered_at - last_round_at_ > report_overdue)
    resumes_at_ = input.answered_at + reconnect_grace;
  last_round_at_ = input.answered_at;
  follow_members(input);
  follow_hosts(input);
  verdicts out;
  if (!has_majority)
    return out;

  const auto now = input.asked_at;
  std::erase_if(recent_failures_, [&](const auto& failure) {
    return now - failure.second > mass_failure_window
           || hosts_.contains(failure.first);
  });
  std::size_t silent = 0;
  for (const auto& [name, host] : hosts_) {
    if (!host.is_leaving && now - host.heard_at >= suspect_after)
      ++silent;
    if (now >= deadline_of(host))
      (host.is_leaving ? out.left : out.failed).push_back(name);
  }
  std::ranges::sort(out.left);
  std::ranges::sort(out.failed);
  if (now < resumes_at_)
    out.failed.clear();
  if (!out.failed.empty() && is_mass_failure(silent, hosts_.size())) {
    out.held.swap(out.failed);
    // When the cause is gone, the hosts do not all return in the same second.
    hold_ends_at_ = input.answered_at + reconnect_grace;
  }
  if (now < hold_ends_at_)
    out.failed.clear();
  for (const auto& name : out.failed)
    recent_failures_[name] = now;
  return out;
}

void failure_detector::follow_members(const round& input) {
  for (const auto& report : input.reports) {
    auto& member = members_[report.member()];
    member.reported_in = round_number_;
    member.disturbed_at =
        std::max(member.disturbed_at,
                 input.answered_at - milliseconds(report.listening_ms()));
  }
  for (auto& [id, member] : members_)
    if (member.reported_in + 1 == round_number_)
      member.disturbed_at = input.answered_at;
}

void failure_detector::follow_hosts(const round& input) {
  for (const auto& name : input.alive) {
    const auto [host, is_new] = hosts_.try_emplace(name);
    if (is_new)
      host->second.heard_at = input.answered_at;
    host->second.listed_in = round_number_;
  }
  std::erase_if(hosts_, [this](const auto& host) {
    return host.second.listed_in != round_number_;
  });
  for (const auto& report : input.reports)
    for (const auto& contact : report.contacts()) {
      const auto host = hosts_.find(contact.node());
      if (host == hosts_.end())
        continue;
      const auto heard_at = input.answered_at - milliseconds(contact.age_ms());
      // Reports are dated by their arrival, so a member's newest one replaces
      // its earlier ones even if it seems older.
      if (auto& state = host->second; heard_at > state.heard_at
                                      || state.member == 0
                                      || state.member == report.member())
        state = {heard_at, report.member(), contact.is_leaving(),
                 round_number_};
    }
}

steady_time failure_detector::deadline_of(const host_state& host) const {
  const auto usual =
      host.heard_at + (host.is_leaving ? leave_timeout : host_timeout);
  const auto member = members_.find(host.member);
  if (member == members_.end() || member->second.disturbed_at < host.heard_at)
    return usual;
  return std::min(member->second.disturbed_at + reconnect_grace,
                  host.heard_at + silence_max);
}

bool failure_detector::is_mass_failure(std::size_t silent,
                                       std::size_t alive) const {
  constexpr std::uint32_t everything = 100;
  const auto affected = silent + recent_failures_.size();
  const auto total = alive + recent_failures_.size();
  if (mass_failure_percent_ == everything || affected < 2)
    return false;
  return affected == total
         || (affected >= mass_failure_hosts_min
             && affected * everything > total * mass_failure_percent_);
}

} // namespace muster::agents
