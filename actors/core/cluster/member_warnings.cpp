#include "actors/core/cluster/member_warnings.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include "actors/core/cluster/leaderless.hpp"

namespace muster::cluster {

namespace {

/// A refused process tries again at least every 2 seconds.
constexpr milliseconds refusal_lifetime{10'000};
constexpr std::size_t refusals_max = 64;
constexpr milliseconds clock_offset_max{5'000};

const char* warning_code(refusal_cause cause) {
  switch (cause) {
  case refusal_cause::second_process:
    return "member_cloned";
  case refusal_cause::outdated_copy:
    return "member_outdated_copy";
  case refusal_cause::version_too_old:
    return "member_version_refused";
  case refusal_cause::weaker_security:
  case refusal_cause::none:
    break;
  }
  return "member_security_refused";
}

std::string rough_duration(milliseconds time) {
  const auto count = [time]<class Unit>(Unit) {
    return std::to_string(std::chrono::round<Unit>(time).count());
  };
  if (time >= std::chrono::hours{2})
    return count(std::chrono::hours{}) + " hours";
  if (time >= std::chrono::minutes{2})
    return count(std::chrono::minutes{}) + " minutes";
  return count(std::chrono::seconds{}) + " seconds";
}

member_warning down_voter_warning(const member& voter) {
  const auto address = address_text(voter.host, voter.http_port);
  return {"too_few_voters",
          "some partitions have too few working voters without member "
              + address
              + ". Start or reconnect it, or replace it after 'musterctl "
                "member remove "
              + address + "'"};
}

} // namespace

std::string explain_own_refusal(refusal_cause cause) {
  const std::string refused = "the other members refuse this node: ";
  switch (cause) {
  case refusal_cause::second_process:
    return refused
           + "another process is running as the same member; if this node is "
             "a clone, stop it";
  case refusal_cause::outdated_copy:
    return refused
           + "its data directory is an outdated copy (the log has details)";
  case refusal_cause::weaker_security:
    return refused
           + "its security settings differ from theirs (the log has details)";
  case refusal_cause::version_too_old:
    return refused + "its version is too old for their data; upgrade it";
  case refusal_cause::none:
    break;
  }
  return {};
}

void refusal_watch::refused(peer_refusal reason, steady_time now) {
  const auto found = std::ranges::find_if(entries_, [&](const entry& each) {
    return each.what.node == reason.node && each.what.cause == reason.cause;
  });
  const bool is_confirmed =
      reason.cause != refusal_cause::second_process
      || (found != entries_.end() && found->what.boot == reason.boot
          && found->is_confirmed);
  if (found != entries_.end())
    *found = {std::move(reason), now, is_confirmed};
  else if (entries_.size() < refusals_max)
    entries_.push_back({std::move(reason), now, is_confirmed});
}

void refusal_watch::responded(node_id node, std::uint64_t boot) {
  // Whatever was refused at this address has been replaced or accepted, except
  // for a second process.
  std::erase_if(entries_, [&](const entry& each) {
    return each.what.node == node
           && (each.what.cause != refusal_cause::second_process
               || each.what.boot == boot);
  });
  for (auto& each : entries_)
    each.is_confirmed = each.is_confirmed || each.what.node == node;
}

std::vector<member_warning> refusal_watch::warnings(steady_time now) {
  std::erase_if(entries_, [now](const entry& each) {
    return now - each.last >= refusal_lifetime;
  });
  std::vector<member_warning> out;
  for (const auto& each : entries_)
    if (each.is_confirmed)
      out.push_back({warning_code(each.what.cause), each.what.message});
  return out;
}

milliseconds clock_offset(wall_time asked, wall_time theirs,
                          wall_time received) {
  // The order of the two changes if this node's clock is set back between them.
  const auto nearest =
      std::clamp(theirs, std::min(asked, received), std::max(asked, received));
  return std::chrono::duration_cast<milliseconds>(theirs - nearest);
}

std::vector<member_warning>
clock_warnings(const member_list& members,
               const std::map<node_id, milliseconds>& offsets) {
  std::vector<milliseconds> all;
  for (const auto& each : members.all)
    if (const auto found = offsets.find(each.id);
        found != offsets.end() && each.state != member_state::down)
      all.push_back(found->second);
  const auto* self = members.find(members.self);
  if (all.empty() || self == nullptr)
    return {};
  std::ranges::sort(all);
  // More than half of the others are at least this far ahead, or behind.
  const auto behind = all[(all.size() - 1) / 2];
  const auto ahead = -all[all.size() / 2];
  if (std::max(behind, ahead) <= clock_offset_max)
    return {};
  return {{"clock_offset",
           "the clock of member " + address_text(self->host, self->http_port)
               + " is " + rough_duration(std::max(behind, ahead))
               + (behind > ahead ? " behind" : " ahead of")
               + " the other members. Synchronize the clocks, for example with "
                 "'timedatectl set-ntp true'"}};
}

std::vector<member_warning> settings_warnings(const member_list& members,
                                              check_support own_checks) {
  const auto* self = members.find(members.self);
  const auto other = std::ranges::find_if(members.all, [](const member& each) {
    return each.state == member_state::up
           && each.checks == check_support::ttls_on_leader;
  });
  if (own_checks != check_support::none || self == nullptr
      || other == members.all.end())
    return {};
  return {{"member_settings_differ",
           "member " + address_text(self->host, self->http_port)
               + " has consul.enabled=false, unlike member "
               + address_text(other->host, other->http_port)
               + ", so it neither serves Consul's clients nor confirms failed "
                 "health checks. Give all members the same value, and restart "
                 "those that you change"}};
}

std::vector<member_warning> voter_warnings(const member_list& members,
                                           std::size_t active,
                                           std::span<const led_partition> led) {
  // Zones can limit partition 0 to three voters in a cluster of any size.
  constexpr std::size_t usual = 3;
  std::size_t replicas = usual;
  for (const auto& each : members.all)
    replicas = std::max<std::size_t>(replicas, each.wishes.replicas);
  std::vector<std::size_t> short_of_voters;
  std::set<node_id> voters;
  for (const auto& each : led) {
    const auto wanted =
        std::min(active, each.partition.value == 0 ? usual : replicas);
    if (each.voters.size() < wanted)
      short_of_voters.push_back(each.partition.value);
    voters.insert(each.voters.begin(), each.voters.end());
  }
  std::vector<member_warning> out;
  if (!short_of_voters.empty())
    out.push_back(
        {"too_few_voters",
         "partitions with too few voters: " + ranges_of(short_of_voters)
             + ". Stop no member until they have them. If 'musterctl member "
               "list' shows a member that is not UP, start or remove it"});
  for (const auto& each : members.all)
    if (each.state == member_state::down && voters.contains(each.id))
      out.push_back(down_voter_warning(each));
  return out;
}

} // namespace muster::cluster
