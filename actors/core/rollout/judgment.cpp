#include "actors/core/rollout/judgment.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "actors/core/rollout/departures.hpp"

namespace muster::rollout {

namespace {
namespace judging {

using std::to_string;
using wire::Evidence;

constexpr std::uint64_t tolerated_percent = 20;
constexpr std::size_t bad_clients_max = 10;
constexpr std::size_t history_max = 30;
/// Among more selected readers, one can happen to fail soon after the change.
constexpr std::uint32_t few_readers = 50;
constexpr double significant_odds = 1'000;
constexpr int failed_starts_max = 3;
/// Spring can download a config in three samples of one start.
constexpr int attempts_max = 4;

struct share {
  std::uint32_t clients = 0;
  std::uint32_t bad = 0;

  void add(bool is_bad) {
    ++clients;
    bad += is_bad ? 1 : 0;
  }
  std::string text() const {
    return to_string(bad) + " of " + to_string(clients);
  }
  void store(Evidence::Group& group) const {
    group.set_clients(clients);
    group.set_bad(bad);
  }
};

/// Whether the bad share of `group` is above that of `other` by more than the
/// tolerance. An empty group has no bad share.
bool is_worse(const share& group, const share& other) {
  const std::uint64_t own = group.clients;
  const std::uint64_t theirs = std::max(other.clients, 1U);
  return 100 * theirs * group.bad
         > 100 * own * other.bad + tolerated_percent * own * theirs;
}

struct tally {
  share selected;
  share control;
  /// Readers that are there, and whether an instance beside them is unhealthy.
  share selected_neighbors;
  share control_neighbors;
  std::uint32_t crashed = 0; ///< of `selected.bad`
  std::uint32_t present = 0;
  bool is_certain = false;
  // These are only for programs.
  std::uint32_t all_selected = 0; ///< also those that have instances
  share starts;
  int open_attempts = 0; ///< downloads after which nobody has listened
  int failed_attempts = 0;
  bool has_start_loop = false;
  std::uint32_t short_lived = 0; ///< without the change
};

int age_of(const fleet& known, const reader& client) {
  return known.sample - client.changed_at.value_or(known.sample);
}

bool is_unhealthy(const membership& member) {
  return member.failing_for >= confirmations
         && member.listed >= member.expected;
}

/// An instance also fails while its process drains, but not for long.
bool is_sick(const fleet& known, const reader& client,
             const membership& member) {
  const bool is_soon = age_of(known, client) - member.failing_for < probation;
  return member.is_own
         && (member.failing_for >= deployment_gap
             || (is_soon && is_unhealthy(member)));
}

/// A deployment restarts each process once.
bool is_looping(const fleet& known, const reader& client,
                const membership* member, const cohort& group) {
  const auto restarts =
      member == nullptr ? client.departures : member->departures;
  const auto processes = member == nullptr ? client.peak : member->peak;
  const auto tolerated = processes * (group.record.is_tested() ? 2 : 1);
  return client.downloading_for >= confirmations
         || (std::cmp_greater(restarts, tolerated)
             && !has_lost_control(known, group));
}

class counter {
public:
  explicit counter(const fleet& known)
      : tallies(known.cohorts.size()), known_(known) {
    for (const auto& [id, client] : known.readers)
      if (client.starting && client.has_change() && !client.is_excused)
        tallies[client.program].open_attempts += client.starting->attempts;
    for (const auto& [id, client] : known.readers) {
      count_start(client);
      if (!client.is_excused)
        count(client);
    }
    for (std::size_t index = 0; index < tallies.size(); ++index) {
      // The roster carries the crashes of earlier stages.
      auto& sum = tallies[index];
      const auto crashed = known.cohorts[index].record.crashed();
      const auto earlier = crashed - std::min(crashed, sum.crashed);
      sum.selected.clients += earlier;
      sum.selected.bad += earlier;
    }
  }

  std::vector<tally> tallies;
  share selected;
  share control;
  std::set<std::string_view> bad_keys;
  std::optional<open_case> oldest_case;

private:
  void open(int since, const reader& client, const char* question) {
    if (!oldest_case || since < oldest_case->since)
      oldest_case = {since, "the client " + client.key + question};
  }

  /// Returns whether the reader is bad.
  bool count_in(const reader& client, std::uint32_t index,
                const membership* member) {
    auto& sum = tallies[index];
    const auto& group = known_.cohorts[index];
    const bool is_there =
        client.is_present() && (member == nullptr || member->expected != 0);
    const int departures =
        member == nullptr ? client.departures : member->departures;
    const bool has_crashed = client.crashed != crash::none && departures != 0
                             && sum.crashed < group.record.crashed();
    const bool is_failing =
        is_there
        && (is_looping(known_, client, member, group)
            || (member != nullptr && is_sick(known_, client, *member)));
    if (!is_there && !has_crashed)
      return false;
    const bool is_bad = has_crashed || is_failing;
    (client.is_selected ? sum.selected : sum.control).add(is_bad);
    sum.crashed += has_crashed ? 1 : 0;
    sum.present += is_there ? 1 : 0;
    sum.is_certain = sum.is_certain || (is_failing && client.is_selected)
                     || (has_crashed && client.crashed == crash::certain);
    if (is_there && member != nullptr)
      (client.has_change() ? sum.selected_neighbors : sum.control_neighbors)
          .add(is_unhealthy(*member));
    if (is_there && client.has_change())
      open_cases(client, group, member);
    return is_bad;
  }

  void open_cases(const reader& client, const cohort& group,
                  const membership* member) {
    if (client.away)
      open(client.away->since, client, " has the change and may be gone");
    else if (member != nullptr && member->failing_for != 0
             && member->failing_for < deployment_gap)
      open(known_.sample - member->failing_for + 1, client,
           " has the change, and an instance at its address is failing");
    else if (client.downloading_for != 0
             && client.downloading_for < confirmations)
      open(known_.sample - client.downloading_for + 1, client,
           " keeps downloading the change");
    // A new leader does not know for how long earlier readers have run.
    if (group.lost_after && *group.lost_after < known_.sample
        && !group.record.is_tested()
        && age_of(known_, client) <= *group.lost_after + 1)
      open(group.lost_at, client,
           " has not yet run for as long as one that left with the change");
  }

  void count(const reader& client) {
    bool is_bad = client.crashed != crash::none;
    for (const auto& member : client.services)
      is_bad = count_in(client, member.cohort, &member) || is_bad;
    if (known_.is_own_program(client) || client.departures != 0)
      is_bad = count_in(client, client.program, nullptr) || is_bad;
    else if (client.crashed == crash::certain)
      tallies[client.program].is_certain = true;
    if (client.is_present() && client.is_selected)
      ++tallies[client.program].all_selected;
    const bool can_fail = !known_.polls(client) || !client.services.empty();
    if (is_bad || (client.is_present() && can_fail))
      (client.is_selected ? selected : control).add(is_bad);
    if (is_bad && client.is_selected)
      bad_keys.insert(client.key);
  }

  void count_start(const reader& client) {
    auto& sum = tallies[client.program];
    if (client.is_excused) {
      sum.short_lived += client.expected == 0 && client.now.listeners == 0;
      return;
    }
    if (client.has_started_with_change && client.expected != 0)
      sum.starts.add(false);
    // Without confirmations, a single download can be a tool's.
    if (!client.starting || !client.has_change()
        || (!known_.cohorts[client.program].has_confirmations
            && sum.open_attempts < failed_starts_max))
      return;
    const auto& start = *client.starting;
    const bool loops = start.attempts >= attempts_max || start.breaks > 1;
    const bool has_failed =
        loops
        || (client.now.listeners == 0
            && (start.breaks != 0
                || known_.sample - start.since >= start_time));
    if (!has_failed)
      return open(start.since, client,
                  " has started with the change, and is not listening yet");
    sum.starts.add(true);
    sum.failed_attempts += loops ? start.attempts : 1;
    sum.has_start_loop = sum.has_start_loop || loops;
    bad_keys.insert(client.key);
  }

  const fleet& known_;
};

std::string starts_text(const cohort& group, const tally& sum) {
  return sum.starts.text() + " clients of " + cohort_noun(group)
         + " that started with the change have downloaded it and disappeared";
}

/// A program whose jobs come and go without the change too proves nothing by
/// single downloads.
bool has_failed_starts(const tally& sum) {
  return is_worse(sum.starts, {})
         && (sum.has_start_loop || sum.short_lived < 2);
}

bool is_suspicious(const cohort& group) {
  return group.record.suspicion() >= std::log(significant_odds);
}

std::string suspicion_text(const cohort& group) {
  return "the selected clients of " + cohort_noun(group)
         + " leave far more often than the others";
}

std::string failure_of(const cohort& group, const tally& sum,
                       const share& all_selected) {
  if (is_worse(sum.selected, sum.control)
      && (sum.selected.bad > 1 || sum.is_certain
          || all_selected.clients <= few_readers))
    return sum.selected.text() + " selected clients and " + sum.control.text()
           + " others are unhealthy, gone or restarting, in "
           + cohort_noun(group);
  if (group.has_repeated_loss)
    return "one selected client of " + cohort_noun(group)
           + " after another has left, and no other client has in that time";
  const auto remaining = group.is_service()
                             ? sum.selected.clients - sum.selected.bad
                             : sum.all_selected;
  if (is_suspicious(group) && 2 * remaining <= group.selected_at_start)
    return suspicion_text(group);
  // Without confirmations, a client that only polls looks the same.
  if (has_failed_starts(sum) && sum.failed_attempts >= failed_starts_max
      && group.has_confirmations)
    return starts_text(group, sum);
  return {};
}

std::string doubt_of(const cohort& group, const tally& sum) {
  if (const auto readers = group.record.readers(); 2 * sum.present < readers)
    return cohort_noun(group) + " has only " + to_string(sum.present)
           + " of its " + to_string(readers) + " clients left";
  // The change may harm only some of them, such as one of several programs.
  if (group.record.crashed() > (sum.is_certain ? 0U : 1U))
    return sum.selected.text() + " selected clients of " + cohort_noun(group)
           + " have crashed with the change";
  if (is_worse(sum.selected_neighbors, sum.control_neighbors))
    return cohort_noun(group) + " is unhealthy at the addresses of "
           + sum.selected_neighbors.text() + " selected clients and "
           + sum.control_neighbors.text() + " others";
  if (is_suspicious(group))
    return suspicion_text(group);
  if (has_failed_starts(sum) || sum.has_start_loop)
    return starts_text(group, sum);
  return {};
}

void extend_history(std::uint64_t time_ms, const tally& sum, cohort& group) {
  Evidence::Point point;
  point.set_time_ms(time_ms);
  point.set_selected_good(sum.selected.clients - sum.selected.bad);
  point.set_control_good(sum.control.clients - sum.control.bad);
  point.set_bad(sum.selected.bad + sum.control.bad);
  const auto counts = [](const Evidence::Point& at) {
    return std::tuple{at.selected_good(), at.control_good(), at.bad()};
  };
  auto& history = group.history;
  if (!history.empty() && counts(history.back()) == counts(point))
    return;
  if (history.size() == history_max)
    history.erase(history.begin());
  history.push_back(std::move(point));
}

void add_services(const fleet& known, const std::vector<tally>& tallies,
                  std::optional<std::size_t> concerned, Evidence& evidence) {
  std::vector<std::size_t> indexes;
  for (std::size_t index = 0; index < tallies.size(); ++index)
    if (known.cohorts[index].record.readers() != 0 || index == concerned)
      indexes.push_back(index);
  std::ranges::stable_sort(indexes, std::ranges::greater{}, [&](auto index) {
    return std::tuple{index == concerned, tallies[index].selected.bad,
                      known.cohorts[index].left,
                      known.cohorts[index].record.readers()};
  });
  evidence.set_service_count(static_cast<std::uint32_t>(indexes.size()));
  indexes.resize(std::min<std::size_t>(indexes.size(), services_max));
  for (const auto index : indexes) {
    auto& row = add_service(known.cohorts[index], evidence);
    tallies[index].selected.store(*row.mutable_selected());
    tallies[index].control.store(*row.mutable_control());
    row.set_is_concerned(index == concerned);
  }
}

/// Returns the first cohort about which `objection` has a text. Services come
/// before programs, because their names say more.
template <class Objection>
std::optional<std::size_t> find_objection(const fleet& known,
                                          const Objection& objection,
                                          std::string& text) {
  for (const bool takes_services : {true, false})
    for (std::size_t index = 0; index < known.cohorts.size(); ++index)
      if (known.cohorts[index].is_service() == takes_services) {
        text = objection(index);
        if (!text.empty())
          return index;
      }
  return std::nullopt;
}

} // namespace judging
} // namespace

void mark_tested(steady_time now, milliseconds bake_time, milliseconds margin,
                 fleet& known) {
  for (const auto& [id, client] : known.readers) {
    if (!client.is_present() || !client.has_change() || client.away)
      continue;
    const auto mark = [&](std::uint32_t index, steady_time since) {
      known.has_proof = known.has_proof || now - since >= bake_time;
      if (now - since >= bake_time + margin)
        known.cohorts[index].record.set_is_tested(true);
    };
    if (known.is_own_program(client))
      mark(client.program, client.changed_time);
    for (const auto& member : client.services)
      if (member.expected != 0 && member.healthy == member.expected)
        mark(member.cohort, member.changed_time);
  }
}

verdict judge_readers(std::uint64_t time_ms, fleet& known,
                      wire::Evidence& evidence) {
  using namespace judging;
  const counter counted(known);
  verdict out{.oldest_case = counted.oldest_case};
  const auto failure = [&](std::size_t index) {
    return failure_of(known.cohorts[index], counted.tallies[index],
                      counted.selected);
  };
  const auto doubt = [&](std::size_t index) {
    return doubt_of(known.cohorts[index], counted.tallies[index]);
  };
  auto concerned = find_objection(known, failure, out.failure);
  if (!concerned)
    concerned = find_objection(known, doubt, out.doubt);
  counted.selected.store(*evidence.mutable_selected());
  counted.control.store(*evidence.mutable_control());
  for (const auto key : counted.bad_keys)
    if (std::cmp_less(evidence.bad_clients_size(), bad_clients_max))
      evidence.add_bad_clients(std::string(key));
  for (std::size_t index = 0; index < known.cohorts.size(); ++index)
    extend_history(time_ms, counted.tallies[index], known.cohorts[index]);
  add_services(known, counted.tallies, concerned, evidence);
  return out;
}

} // namespace muster::rollout
