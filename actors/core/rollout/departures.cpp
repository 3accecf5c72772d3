#include "actors/core/rollout/departures.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

namespace muster::rollout {

namespace {
namespace departing {

/// A harmful change is taken to make a reader this much more likely to leave.
constexpr double harm = 20;
/// Some SDKs do not poll while the application's listener runs.
constexpr int listener_time = 6;
constexpr std::size_t departed_max = 10;

class follower {
public:
  follower(const rollout_state& state, steady_time now, fleet& known)
      : is_first_count_(state.progress.roster() == 0 || known.sample == 1),
        progress_(state.progress), now_(now), sample_(known.sample),
        known_(known) {}

  void note_change(reader& client) const {
    if (client.has_change() || !client.is_selected)
      return;
    // The record of a reader is lost with its member.
    const bool is_presumed =
        client.is_in_roster && !client.now.is_reported
        && (progress_.has_arrived() || !known_.polls(client));
    if (client.now.downloads == 0 && !client.now.has_confirmed && !is_presumed)
      return;
    start_with_change(client);
    for (auto& member : client.services)
      member.changed_time = now_;
    // A new leader cannot tell for how long the reader has had it.
    if (sample_ == 1 && progress_.evidence().baked_ms() != 0)
      client.changed_at = never;
  }

  void follow_arrival(reader& client) {
    note_download(client);
    const bool is_new = client.expected == 0;
    const auto processes = processes_of(client);
    client.surplus_for =
        processes > client.expected ? client.surplus_for + 1 : 0;
    // Those that only answer the first roll call have not just started.
    const bool has_started =
        !is_first_count_
        || (client.now.all_downloads > client.now.downloads
            && client.now.confirmations != 0 && !known_.polls(client));
    if (client.surplus_for == 1 && has_started)
      known_.for_cohorts(client, [this](auto index) { stir(index); });
    for (auto& member : client.services)
      if (member.healthy > member.expected && processes != 0) {
        member.expected = member.healthy;
        member.peak = std::max(member.peak, member.expected);
        member.changed_time = now_;
        if (has_started)
          stir(member.cohort);
      }
    if (is_new && !known_.polls(client))
      follow_start(client);
    // A long poll can overlap with the one before it.
    const bool is_sure = is_first_count_ || (!is_new && is_starting(client));
    if (client.surplus_for < (is_sure ? 1 : confirmations))
      return;
    client.started_at = never;
    client.expected = processes;
    client.peak = std::max(client.peak, processes);
    client.surplus_for = 0;
    client.starting.reset();
    if (is_first_count_)
      return;
    if (client.has_change())
      start_with_change(client);
    if (is_new) {
      client.is_excused = client.is_flapping();
      client.has_started_with_change = client.has_change();
    }
  }

  void follow_absence(reader& client) {
    if (client.expected == 0)
      return;
    const bool is_short = processes_of(client) < client.expected;
    const bool has_break = breaks(client);
    if (!client.away && (is_short || has_break))
      begin_absence(client);
    if (!client.away)
      return follow_instances(client);
    auto& away = *client.away;
    away.has_break = away.has_break || has_break;
    for (auto& member : client.services)
      member.is_affected =
          member.is_affected || member.is_failing() || has_reconnected(member);
    if (sample_ > away.since && is_short && !client.has_change())
      for (const auto index : affected_cohorts(client))
        known_.cohorts[index].control_lost_at = sample_;
  }

  /// Follows `follow_absence` for all readers, because an outage that also hits
  /// the control group is no crash.
  void end_absence(reader& client) {
    if (!client.away)
      return;
    const auto away = *client.away;
    const auto processes = processes_of(client);
    const bool is_back = processes >= client.expected;
    const bool is_sure =
        away.has_break
        || std::ranges::any_of(client.services, &membership::is_affected);
    if (!is_back
        && sample_ - away.since + 1 < (is_sure ? confirmations : listener_time))
      return;
    // A process that only reconnects still has the content.
    const bool has_restarted =
        away.has_break && (known_.polls(client) || is_starting(client));
    if (!is_back || has_restarted)
      depart(client, away, processes);
    if (is_back)
      client.started_at = never;
    client.away.reset();
    for (auto& member : client.services)
      member.is_affected = false;
  }

  /// Follows `end_absence` for all readers. Two programs at one address can
  /// both be given an instance, whose loss must count only once.
  void note_neighbors(reader& client) const {
    for (auto& member : client.services)
      if (losses_.contains({client.key, member.cohort}))
        member.neighbor_left_at = sample_;
  }

private:
  void start_with_change(reader& client) const {
    client.changed_at = sample_;
    client.changed_time = now_;
  }

  void stir(std::uint32_t index) { known_.cohorts[index].stirred_at = sample_; }

  /// Fetching the change itself is no sign of a start.
  void note_download(reader& client) const {
    const bool gets_change =
        client.now.downloads != 0 && client.before.downloads == 0;
    const auto expected = gets_change ? client.expected : 0;
    if (client.now.all_downloads > client.before.all_downloads + expected
        && sample_ != 1)
      client.started_at = sample_;
  }

  bool is_starting(const reader& client) const {
    return sample_ - client.started_at <= start_time;
  }

  static bool has_reconnected(const membership& member) {
    return member.earlier_connection != 0
           && member.connection != member.earlier_connection;
  }

  bool breaks(const reader& client) const {
    if (known_.polls(client))
      return std::ranges::any_of(client.services, has_reconnected);
    return client.now.breaks > client.before.breaks && sample_ != 1;
  }

  std::uint32_t processes_of(const reader& client) const {
    if (!known_.polls(client))
      return client.now.listeners;
    if (client.now.reads > client.before.reads)
      return 1;
    if (client.expected == 0)
      return client.now.answers != 0 && !client.before.is_reported ? 1 : 0;
    return std::ranges::any_of(client.services, &membership::is_failing) ? 0
                                                                         : 1;
  }

  void follow_start(reader& client) const {
    const auto& now = client.now;
    if (now.listeners == 0 && now.all_downloads > now.downloads
        && !client.has_change())
      client.is_excused = true;
    const bool downloads =
        now.all_downloads > client.before.all_downloads && sample_ != 1;
    if (downloads && !client.starting)
      client.starting = start{.since = sample_};
    if (!client.starting)
      return;
    client.starting->attempts += downloads ? 1 : 0;
    client.starting->breaks += now.breaks > client.before.breaks ? 1 : 0;
  }

  void begin_absence(reader& client) const {
    absence away{.since = sample_,
                 .age = sample_ - client.changed_at.value_or(sample_),
                 .was_calm = true};
    away.was_confirmed =
        client.now.has_confirmed || client.changed_at == never
        || (known_.polls(client) ? client.now.downloads > 1 : away.age > 1);
    const auto is_hit = [](const membership& member) {
      return member.is_failing() || has_reconnected(member);
    };
    const auto check_calm = [&](std::uint32_t index) {
      if (sample_ - known_.cohorts[index].stirred_at <= deployment_gap)
        away.was_calm = false;
    };
    const bool has_evidence = std::ranges::any_of(client.services, is_hit);
    for (const auto& member : client.services)
      if (!has_evidence || is_hit(member))
        check_calm(member.cohort);
    if (known_.is_own_program(client))
      check_calm(client.program);
    client.away = away;
  }

  /// Where programs share an address, the instances show which one has left.
  std::vector<std::uint32_t> affected_cohorts(const reader& client) const {
    std::vector<std::uint32_t> indexes;
    const bool has_evidence =
        std::ranges::any_of(client.services, &membership::is_affected);
    for (const auto& member : client.services)
      if (has_evidence ? member.is_affected : client.expected == 1)
        indexes.push_back(member.cohort);
    if (indexes.empty() || known_.is_own_program(client))
      indexes.push_back(client.program);
    return indexes;
  }

  crash crash_in(const reader& client, const absence& away,
                 const std::vector<std::uint32_t>& affected) const {
    const auto has_outage = [&](std::uint32_t index) {
      return known_.cohorts[index].control_lost_at >= away.since;
    };
    if (!client.has_change() || !away.was_calm
        || std::ranges::any_of(affected, has_outage))
      return crash::none;
    if (!away.was_confirmed)
      return crash::certain;
    const bool is_in_order =
        std::ranges::any_of(client.services, &membership::has_deregistered);
    const auto is_tested = [this](std::uint32_t index) {
      return known_.cohorts[index].record.is_tested();
    };
    const bool is_explained =
        is_in_order || std::ranges::all_of(affected, is_tested);
    return away.age < probation && !is_explained ? crash::likely : crash::none;
  }

  /// One step of a sequential probability ratio test. Deployments replace only
  /// the readers that were there before, so only those are compared.
  double weigh(const reader& client, cohort& group) const {
    const double all = group.veterans[0] + group.veterans[1];
    auto& own_kind = group.veterans[client.is_selected ? 1 : 0];
    if (!client.is_veteran || own_kind == 0)
      return 0;
    const double selected_share = group.veterans[1] / all;
    --own_kind;
    const double weight = std::log((client.has_change() ? harm : 1)
                                   / (1 + (harm - 1) * selected_share));
    group.record.set_suspicion(group.record.suspicion() + weight);
    return weight;
  }

  void note_loss(const reader& client, int age, cohort& group) const {
    if (!client.has_change()) {
      group.control_lost_at = sample_;
      return;
    }
    const auto& record = group.record;
    const bool is_successor =
        group.lost_after && sample_ - age >= group.lost_at;
    const auto earlier_age =
        group.lost_after.value_or(static_cast<int>(record.lost_after()) - 1);
    const bool is_repeated =
        (is_successor || (record.lost_trials() != 0 && !group.lost_after))
        && std::abs(age - earlier_age) <= std::max(1, age / 10);
    group.successive_losses += is_successor ? 1 : 0;
    if ((is_repeated || group.successive_losses > 1) && !record.is_tested()
        && !has_lost_control(known_, group))
      group.has_repeated_loss = true;
    group.lost_after = age;
    group.lost_at = sample_ - confirmations + 1;
  }

  void count_departure(const reader& client, int age, bool has_crashed,
                       const std::vector<std::uint32_t>& affected) {
    for (const auto index : affected) {
      auto& group = known_.cohorts[index];
      const auto weight = weigh(client, group);
      // A program pools the evidence of all of its services.
      if (auto& program = known_.cohorts[client.program].record;
          index == affected.front() && affected.back() != client.program)
        program.set_suspicion(program.suspicion() + weight);
      note_loss(client, age, group);
      if (has_crashed) {
        group.record.set_crashed(group.record.crashed() + 1);
      } else {
        ++group.left;
        stir(index);
      }
    }
  }

  void remember_departure(const reader& client) {
    auto& keys = known_.departed;
    std::erase(keys, client.key);
    if (keys.size() >= departed_max)
      keys.erase(keys.begin());
    keys.push_back(client.key);
  }

  void depart(reader& client, const absence& away, std::uint32_t processes) {
    const auto affected = affected_cohorts(client);
    if (!client.is_excused) {
      const auto cause = crash_in(client, away, affected);
      client.crashed = std::max(client.crashed, cause);
      count_departure(client, away.age, cause != crash::none, affected);
      if (cause == crash::none && client.has_change())
        remember_departure(client);
    }
    const auto is_affected = [&affected](const membership& member) {
      return std::ranges::count(affected, member.cohort) != 0;
    };
    if (client.has_change()) {
      for (auto& member : client.services)
        member.departures += is_affected(member) ? 1 : 0;
      // A deployment at a shared address cannot always be traced to a service.
      if (affected.back() == client.program
          && (away.was_calm || known_.is_own_program(client)))
        ++client.departures;
      start_with_change(client);
    } else {
      ++client.departures_without_change;
      client.is_excused = client.is_flapping();
    }
    client.is_veteran = client.is_veteran && client.expected > 1;
    client.expected = std::min(client.expected, processes);
    for (auto& member : client.services)
      if (is_affected(member)) {
        losses_.emplace(client.key, member.cohort);
        member.expected = member.healthy;
        member.changed_time = now_;
      }
  }

  /// The reader is there, but an instance at its address may not be.
  void follow_instances(reader& client) {
    for (auto& member : client.services) {
      member.failing_for = member.is_failing() ? member.failing_for + 1 : 0;
      const bool is_gone = member.listed < member.expected
                           && member.failing_for >= deployment_gap;
      if (!is_gone || (member.is_own && client.has_change()))
        continue;
      const int age = sample_ - client.changed_at.value_or(sample_);
      if (sample_ - member.neighbor_left_at > 2 * deployment_gap)
        count_departure(client, age - member.failing_for, false,
                        {member.cohort});
      member.expected = member.healthy;
    }
    std::erase_if(client.services, [](const membership& member) {
      return member.expected == 0 && member.failing_for != 0;
    });
  }

  const bool is_first_count_;
  const wire::Progress& progress_;
  const steady_time now_;
  const int sample_;
  fleet& known_;
  /// The addresses and services that readers have left in this sample.
  std::set<std::pair<std::string_view, std::uint32_t>> losses_;
};

/// A process with heartbeats can restart before its instance expires. It then
/// downloads the change each time, and never gets as far as listening.
void count_downloads(reader& client) {
  const bool keeps_downloading =
      client.confirmations_at_start != 0 && !client.now.has_confirmed
      && client.now.downloads > client.confirmations_at_start + 1;
  client.downloading_for = keeps_downloading ? client.downloading_for + 1 : 0;
}

} // namespace departing
} // namespace

void follow_readers(const rollout_state& state, const observation& seen,
                    steady_time now, fleet& known) {
  departing::follower follower(state, now, known);
  for (auto& [id, client] : known.readers) {
    follower.note_change(client);
    if (client.changed_time != steady_time{})
      continue;
    client.changed_time = now;
    for (auto& member : client.services)
      member.changed_time = now;
  }
  if (!seen.is_settled || !seen.is_complete) {
    for (auto& [id, client] : known.readers) {
      client.away.reset();
      // If it never returns, it must be judged by its age when it vanished.
      if (client.changed_at > never && client.now.listeners == 0
          && !known.polls(client))
        ++*client.changed_at;
      for (auto& member : client.services)
        member.failing_for = 0;
    }
    return;
  }
  for (auto& [id, client] : known.readers) {
    follower.follow_arrival(client);
    departing::count_downloads(client);
  }
  for (auto& [id, client] : known.readers)
    follower.follow_absence(client);
  for (auto& [id, client] : known.readers)
    follower.end_absence(client);
  for (auto& [id, client] : known.readers)
    follower.note_neighbors(client);
}

} // namespace muster::rollout
