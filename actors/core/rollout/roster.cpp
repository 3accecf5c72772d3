#include "actors/core/rollout/roster.hpp"

#include <algorithm>
#include <numeric>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <vector>

#include "actors/core/base/join.hpp"
#include "actors/core/rollout/departures.hpp"
#include "actors/core/rollout/progress.hpp"
#include "actors/core/rollout/selection.hpp"

namespace muster::rollout {

namespace {
namespace choosing {

using std::to_string;
using wire::Step;

constexpr std::uint32_t repeats_max = 8;
constexpr std::uint32_t lost_trials_max = 2;
constexpr int excused_max = 1'000;

/// The readers that have one key, and therefore get the change together.
struct host {
  std::string_view key = {};
  std::string_view zone = {};
  std::vector<const reader*> judged = {};
  std::vector<std::uint32_t> cohorts = {};
  std::uint32_t processes = 0;
  std::uint64_t rank = 0;
  bool has_health = false;
  bool was_selected = false;
  bool is_selected = false;
};

/// A cohort, and the number of its hosts.
struct census {
  wire::Roster::Cohort record;
  std::uint32_t readers = 0;
  std::uint32_t hosts = 0;
  std::uint32_t selected = 0;

  bool is_stirred = false;

  bool is_suspect() const {
    return !record.is_tested() && record.lost_after() != 0;
  }
  /// Whether the change must not reach all of it at once.
  bool has_several() const {
    return hosts > 1
           || (hosts == 1 && readers < record.readers() && !record.is_tested());
  }
  bool needs_trial() const { return has_several() && !record.is_tested(); }

  void spare_survivor(const wire::Roster::Cohort& before_resume) {
    if (before_resume.is_tested() || readers == 0
        || readers >= before_resume.readers())
      return;
    // One reader of two is spared, and is no cause for doubt.
    record.set_readers(readers == 1 ? 2 : readers);
    if (record.lost_after() == 0)
      record.set_lost_after(before_resume.lost_after());
  }
};

std::size_t share_of(std::size_t all, std::uint32_t percent) {
  return (all * percent + 99) / 100;
}

Step stop(Step::Kind kind, std::string reason) {
  Step out;
  out.set_kind(kind);
  out.set_reason(std::move(reason));
  return out;
}

Step warn(const std::string& risk) {
  auto out = stop(Step::PAUSE, risk + "; resume to accept that");
  out.set_has_risk(true);
  return out;
}

bool has_instances(const reader& client) {
  return std::ranges::any_of(client.services, &membership::healthy);
}

template <class Use>
void for_current_cohorts(const fleet& known, const reader& client,
                         const Use& use) {
  for (const auto& member : client.services)
    if (member.healthy != 0)
      use(member.cohort);
  if (known.is_own_program(client))
    use(client.program);
}

/// What the stage that ends has shown about the cohort.
wire::Roster::Cohort carried_over(const fleet& known, const cohort& group) {
  auto record = group.record;
  record.set_suspicion(std::max(record.suspicion(), 0.0));
  if (group.lost_after) {
    record.set_lost_trials(record.lost_trials() + 1);
    record.set_lost_after(static_cast<std::uint32_t>(*group.lost_after) + 1);
  }
  if (record.is_tested() || has_lost_control(known, group))
    record.clear_lost_trials();
  return record;
}

class chooser {
public:
  chooser(const rollout_state& state, const fleet& known, bool can_list)
      : plan_(state.plan), progress_(state.progress), state_(state),
        known_(known), stage_(stage_of(plan_, progress_.next_stage())),
        name_("stage " + to_string(progress_.next_stage()) + " ("
              + clients_text(stage_) + ')'),
        can_list_(can_list) {
    out_.set_kind(Step::ENTER_STAGE);
    find_hosts();
  }

  Step choose() {
    if (const auto gap = missing_evidence();
        !gap.empty() && !plan_.timed_only())
      return progress_.stage() != 0
                 ? stop(Step::PAUSE, gap)
                 : stop(Step::REFUSE,
                        gap
                            + "; to roll out without this evidence, pass "
                              "--timed-only to `musterctl policy update` if "
                              "the policy has stages but no approvers, and "
                              "otherwise to this change");
    count_cohorts();
    if (auto pause = select())
      return std::move(*pause);
    const auto added = fill_roster();
    const auto& size = out_.size();
    const auto reach = to_string(size.selected()) + " of "
                       + to_string(size.all()) + " clients";
    if (stage_.percent() != 0 && !progress_.has_risk()
        && added > 2 * share_of(size.all(), stage_.percent()))
      return warn(name_ + " would reach " + reach
                  + ", as when they share an address");
    const bool has_lost_trial =
        out_.roster().repeats() != 0
        && std::ranges::any_of(known_.cohorts, [](const cohort& group) {
             return group.lost_after.has_value();
           });
    out_.set_reason(name_ + (is_trial_ ? " begins with " : " has ") + reach
                    + (is_trial_ ? ", to try the change on every service"
                       : has_lost_trial
                           ? "; it is repeated, because a client that got the "
                             "change has left"
                           : ""));
    return std::move(out_);
  }

private:
  void find_hosts() {
    std::unordered_map<std::string_view, std::size_t> indexes;
    hosts_.reserve(known_.readers.size());
    for (const auto& [id, client] : known_.readers) {
      const bool polls = known_.polls(client);
      if (polls ? client.now.answers == 0
                : client.now.listeners == 0 && !client.away)
        continue;
      const auto [found, is_new] =
          indexes.try_emplace(client.key, hosts_.size());
      auto& entry = is_new ? hosts_.emplace_back() : hosts_[found->second];
      entry.key = client.key;
      entry.zone = std::max<std::string_view>(entry.zone, client.zone);
      entry.processes +=
          polls ? client.now.answers : std::max(client.now.listeners, 1U);
      const bool is_unsteady =
          client.is_flapping()
          || (!client.services.empty() && !has_instances(client))
          || (polls
              && std::ranges::any_of(client.services, &membership::is_failing));
      if (is_unsteady)
        continue;
      entry.judged.push_back(&client);
      entry.has_health = entry.has_health || !polls || has_instances(client);
    }
    const auto text =
        selection_text(plan_, progress_.stage(), state_.seed, progress_);
    const auto before = selection::parse(text);
    for (auto& entry : hosts_) {
      entry.rank = before.rank_of(entry.key);
      entry.is_selected = entry.was_selected =
          before.selects(entry.key, entry.zone);
    }
    std::ranges::sort(hosts_, {}, &host::rank);
  }

  /// Returns why the readers give no evidence, or an empty text.
  std::string missing_evidence() {
    const auto with_health = static_cast<std::size_t>(
        std::ranges::count_if(hosts_, &host::has_health));
    const bool uses_health = 2 * with_health >= hosts_.size();
    bool has_service = false;
    for (auto& entry : hosts_) {
      if (uses_health && !entry.has_health)
        entry.judged.clear();
      for (const auto* client : entry.judged)
        has_service = has_service || has_instances(*client);
    }
    if (hosts_.empty())
      return "no client is listening to the config";
    if (!has_service && !plan_.services().empty())
      return "no client has a healthy instance of the named services";
    if (uses_health || !plan_.checks().empty())
      return {};
    return "only " + to_string(with_health) + " of " + to_string(hosts_.size())
           + " clients have healthy instances or listen to the config, and "
             "there is no query";
  }

  void count_cohorts() {
    for (const auto& group : known_.cohorts)
      cohorts_.push_back(
          {.record = carried_over(known_, group),
           .is_stirred = known_.sample - group.stirred_at <= start_time});
    for (auto& entry : hosts_) {
      for (const auto* client : entry.judged)
        for_current_cohorts(known_, *client, [&](std::uint32_t index) {
          ++cohorts_[index].readers;
          if (std::ranges::count(entry.cohorts, index) == 0)
            entry.cohorts.push_back(index);
        });
      for (const auto index : entry.cohorts) {
        ++cohorts_[index].hosts;
        cohorts_[index].selected += entry.is_selected ? 1 : 0;
      }
    }
    for (auto&& [group, known] : std::views::zip(cohorts_, known_.cohorts)) {
      if (known.before_resume)
        group.spare_survivor(*known.before_resume);
      if (group.record.readers() == 0)
        group.record.set_readers(group.readers);
    }
  }

  /// Selects the host, unless a cohort would then exceed its `limit`.
  template <class Limit>
  bool try_select(host& entry, const Limit& limit) {
    const auto is_full = [&](std::uint32_t index) {
      return can_list_ && cohorts_[index].selected >= limit(cohorts_[index]);
    };
    if (entry.is_selected || std::ranges::any_of(entry.cohorts, is_full))
      return false;
    entry.is_selected = true;
    for (const auto index : entry.cohorts)
      ++cohorts_[index].selected;
    return true;
  }

  /// The most hosts that an early stage may select.
  static std::size_t spare_limit(const census& group, std::uint32_t percent) {
    if (!group.has_several())
      return group.hosts;
    return std::min<std::size_t>(
        group.is_suspect() ? 1 : share_of(group.hosts, percent),
        group.hosts - 1);
  }

  Step warn_about(std::size_t index, const std::string& before,
                  const char* after) const {
    const auto& group = known_.cohorts[index];
    auto step = warn(before + cohort_noun(group) + after);
    auto& evidence = *step.mutable_evidence();
    evidence.set_service_count(1);
    auto& row = add_service(group, evidence);
    row.set_is_concerned(true);
    for (const auto& entry : hosts_)
      if (std::ranges::contains(entry.cohorts, index)) {
        auto& share = entry.was_selected ? *row.mutable_selected()
                                         : *row.mutable_control();
        share.set_clients(share.clients() + 1);
      }
    return step;
  }

  std::optional<Step> select() {
    const bool is_accepted = progress_.has_risk() || plan_.timed_only();
    for (std::size_t index = 0; index < cohorts_.size(); ++index)
      if (cohorts_[index].record.lost_trials() >= lost_trials_max
          && !is_accepted)
        return warn_about(index,
                          "in two stages in a row, a selected client of ",
                          " has left, and no other client has");
    const bool is_repeated = progress_.next_stage() == progress_.stage();
    const auto repeats = progress_.roster() == 0 ? 0 : state_.roster.repeats();
    out_.mutable_roster()->set_repeats(is_repeated ? repeats + 1 : 0);
    if (stage_.percent() == 100)
      return select_last(is_accepted);
    if (out_.roster().repeats() > repeats_max && !is_accepted)
      return warn("no client of " + name_ + " has stayed for its bake time");
    if (!select_early() && !plan_.timed_only())
      return stop(Step::PAUSE, name_ + " has no healthy client");
    const auto gives_evidence = [](const host& entry) {
      return entry.is_selected && !entry.judged.empty();
    };
    if (std::ranges::any_of(hosts_, gives_evidence) || plan_.timed_only())
      return std::nullopt;
    if (!is_accepted)
      return warn_of_last_client();
    for (auto& group : cohorts_)
      group.record.set_readers(group.readers);
    select_early();
    return std::nullopt;
  }

  /// Returns false if the stage's zones have no reader that can be judged.
  bool select_early() {
    if (stage_.percent() == 0)
      return select_zones();
    select_share();
    return true;
  }

  /// Whoever resumes must know if a client has left with the change.
  Step warn_of_last_client() const {
    const auto risk = name_ + " would take the last client of ";
    // A service's name says more than a program's.
    const auto suspect =
        std::ranges::max_element(cohorts_, {}, [](const census& group) {
          return std::pair{group.is_suspect(), !group.record.service().empty()};
        });
    if (suspect == cohorts_.end() || !suspect->is_suspect())
      return warn(risk + "a service");
    return warn_about(static_cast<std::size_t>(suspect - cohorts_.begin()),
                      risk, ", after one that got the change has left");
  }

  void select_share() {
    const auto is_judged = [](const host& entry) {
      return !entry.judged.empty();
    };
    const auto quota = share_of(
        static_cast<std::size_t>(std::ranges::count_if(hosts_, is_judged)),
        stage_.percent());
    if (quota == 0)
      return out_.set_threshold(everyone / 100 * stage_.percent());
    can_list_ = can_list_ && quota <= roster_size_max;
    auto selected = static_cast<std::size_t>(
        std::ranges::count_if(hosts_, [&](const host& entry) {
          return entry.is_selected && is_judged(entry);
        }));
    const auto limit = [this](const census& group) {
      return spare_limit(group, stage_.percent());
    };
    for (auto& entry : hosts_)
      if (selected < quota && is_judged(entry) && try_select(entry, limit)) {
        ++selected;
        if (!can_list_)
          out_.set_threshold(entry.rank + 1);
      }
    if (can_list_)
      list_selected();
  }

  /// Returns whether the zones have a reader that can be judged.
  bool select_zones() {
    const auto zones = join(stage_.zones(), ",");
    const auto networks = join(stage_.networks(), ",");
    const selection own{.zones = zones, .networks = networks};
    const auto limit = [](const census& group) {
      return spare_limit(group, 100);
    };
    bool has_judged = false;
    bool spares = progress_.ignores_zones();
    for (auto& entry : hosts_)
      if (own.selects(entry.key, entry.zone)) {
        has_judged = has_judged || !entry.judged.empty();
        try_select(entry, limit);
        spares = spares || !entry.is_selected;
      }
    out_.set_ignores_zones(spares);
    if (spares)
      list_selected();
    return has_judged;
  }

  /// The change first goes to one host of each cohort that has not tried it.
  std::optional<Step> select_last(bool is_accepted) {
    const auto untested = std::ranges::find_if(cohorts_, &census::needs_trial);
    if (untested == cohorts_.end() || is_accepted || !can_list_
        || plan_.stages_size() == 1 || progress_.threshold() == everyone) {
      out_.set_threshold(everyone);
      for (auto& entry : hosts_)
        entry.is_selected = true;
      return std::nullopt;
    }
    const auto limit = [](const census& group) {
      return group.needs_trial() ? spare_limit(group, 100) : group.hosts;
    };
    const auto lacks_host = [this](std::uint32_t index) {
      return cohorts_[index].needs_trial() && cohorts_[index].selected == 0;
    };
    for (auto& entry : hosts_)
      if (std::ranges::any_of(entry.cohorts, lacks_host))
        try_select(entry, limit);
    const auto is_on_trial = [](const census& group) {
      // A deployment may bring back the host that it needs to spare one.
      return group.needs_trial() && (group.selected != 0 || group.is_stirred);
    };
    if (out_.roster().repeats() > repeats_max
        || std::ranges::none_of(cohorts_, is_on_trial)) {
      if (untested->is_suspect() && untested->hosts == 1)
        return warn_of_last_client();
      return warn_about(
          static_cast<std::size_t>(untested - cohorts_.begin()),
          name_ + " would reach all clients of ",
          ", of which none has run with the change for a bake time");
    }
    is_trial_ = true;
    list_selected();
    return std::nullopt;
  }

  void list_selected() {
    std::vector<std::uint64_t> ranks;
    for (const auto& entry : hosts_)
      if (entry.is_selected)
        ranks.push_back(entry.rank);
    out_.set_listed(extend_list(progress_.listed(), ranks));
  }

  void add_to_roster(const host& entry, const reader& client) {
    auto& roster = *out_.mutable_roster();
    if (std::cmp_greater_equal(roster.selected_size() + roster.control_size(),
                               roster_size_max))
      return;
    auto& row =
        entry.is_selected ? *roster.add_selected() : *roster.add_control();
    row.set_key(client.key);
    row.set_listeners(client.now.confirmations);
    // Only an older leader needs these, and that cannot serve a list.
    const bool is_for_older_leader =
        out_.listed().empty() && progress_.listed().empty();
    if (is_for_older_leader && client.now.confirmations != 0)
      row.add_programs(client.agent);
    row.set_program(known_.cohorts[client.program].record.program());
    if (!known_.polls(client))
      row.set_processes(std::max(client.now.listeners, 1U));
    row.set_had_change(client.has_change());
    for (const auto& member : client.services)
      if (member.healthy != 0) {
        row.add_cohorts(member.cohort);
        if (!is_for_older_leader)
          continue;
        row.add_instances(member.instance);
        row.add_connections(member.connection);
      }
  }

  /// Returns how many processes the stage adds.
  std::size_t fill_roster() {
    std::size_t added = 0;
    auto& size = *out_.mutable_size();
    // The newly selected come first, because they would fail first.
    for (const bool takes_new : {true, false})
      for (const auto& entry : hosts_) {
        if (takes_new != (entry.is_selected && !entry.was_selected))
          continue;
        size.set_all(size.all() + entry.processes);
        size.set_selected(size.selected()
                          + (entry.is_selected ? entry.processes : 0));
        added += takes_new ? entry.processes : 0;
        for (const auto* client : entry.judged)
          add_to_roster(entry, *client);
      }
    for (const auto& group : cohorts_)
      *out_.mutable_roster()->add_cohorts() = group.record;
    excuse_readers();
    name_services();
    return added;
  }

  void excuse_readers() {
    auto& roster = *out_.mutable_roster();
    for (const auto& [id, client] : known_.readers)
      if (client.is_excused && client.expected == 0 && client.now.listeners == 0
          && roster.excused_size() < excused_max) {
        auto& row = *roster.add_excused();
        row.set_key(client.key);
        row.set_program(known_.cohorts[client.program].record.program());
      }
  }

  void name_services() {
    if (!plan_.services().empty()) {
      *out_.mutable_services() = plan_.services();
      return;
    }
    std::ranges::sort(cohorts_, [](const census& left, const census& right) {
      return std::tie(right.readers, left.record.service())
             < std::tie(left.readers, right.record.service());
    });
    for (const auto& group : cohorts_)
      if (group.readers != 0 && !group.record.service().empty()
          && out_.services_size() < services_max)
        out_.add_services(group.record.service());
  }

  const wire::Plan& plan_;
  const wire::Progress& progress_;
  const rollout_state& state_;
  const fleet& known_;
  const wire::Plan::Stage& stage_;
  const std::string name_;
  bool can_list_;
  bool is_trial_ = false;
  std::vector<host> hosts_; ///< sorted by rank
  std::vector<census> cohorts_;
  Step out_;
};

} // namespace choosing
} // namespace

wire::Step choose_clients(const rollout_state& state, const fleet& known,
                          bool can_list) {
  return choosing::chooser(state, known, can_list).choose();
}

std::vector<stage_reach> estimate_reach(const wire::Plan& plan,
                                        std::vector<std::size_t> processes) {
  std::ranges::sort(processes);
  std::vector<stage_reach> out;
  for (const auto& stage : plan.stages()) {
    if (stage.percent() == 0)
      break;
    const auto taken = static_cast<std::ptrdiff_t>(
        choosing::share_of(processes.size(), stage.percent()));
    out.push_back({std::reduce(processes.begin(), processes.begin() + taken),
                   std::reduce(processes.end() - taken, processes.end())});
  }
  return out;
}

} // namespace muster::rollout
