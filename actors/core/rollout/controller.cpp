#include "actors/core/rollout/controller.hpp"

#include <algorithm>
#include <string_view>
#include <unordered_set>
#include <utility>

#include "actors/core/rollout/progress.hpp"
#include "actors/core/rollout/roster.hpp"

namespace muster::rollout {

namespace {
namespace controlling {

using std::to_string;
using wire::Evidence;
using wire::Step;

constexpr int bad_clients_max = 10;
constexpr int restarts_tolerated = 1;
constexpr const char* clients_may_move =
    "clients may be reconnecting, because a member has failed, started or "
    "moved them";

/// Whether the bad share of `group` is above that of `other` by more than the
/// tolerance. An empty group has no bad share.
bool is_worse(const Evidence::Group& group, const Evidence::Group& other) {
  const std::uint64_t own = group.clients();
  const std::uint64_t theirs = std::max(other.clients(), 1U);
  return 100 * theirs * group.bad()
         > 100 * own * other.bad()
               + controller::tolerated_percent * own * theirs;
}

std::string comparison_text(const Evidence& evidence) {
  const auto share = [](const Evidence::Group& group) {
    return to_string(group.bad()) + " of " + to_string(group.clients());
  };
  return share(evidence.selected()) + " selected clients and "
         + share(evidence.control())
         + " others are unhealthy, gone or restarting";
}

std::uint32_t count_fetched(const wire::Roster& roster,
                            const wire::Readers& found) {
  std::unordered_set<std::string_view> keys;
  for (const auto& reader : found.readers())
    keys.insert(reader.key());
  return static_cast<std::uint32_t>(
      std::ranges::count_if(roster.selected(), [&keys](const auto& one) {
        return keys.contains(one.key());
      }));
}

Step with_kind(Step step, Step::Kind kind, std::string reason = {}) {
  step.set_kind(kind);
  step.set_reason(std::move(reason));
  return step;
}

} // namespace controlling
} // namespace

void controller::follow(const rollout_state& of) {
  if (std::exchange(roll_call_, of.progress.roll_call())
      != of.progress.roll_call())
    counted_samples_ = answers_ = idle_samples_ = 0;
  if (std::exchange(roster_, of.progress.roster()) == of.progress.roster())
    return;
  baked_ = {};
  is_baking_again_ = false;
  last_good_.reset();
  failures_ = outages_ = idle_samples_ = 0;
  connections_.clear();
  downloads_.clear();
  for (const auto& one : of.roster.selected())
    downloads_[one.key()].programs.assign(one.programs().begin(),
                                          one.programs().end());
  for (const auto* group : {&of.roster.selected(), &of.roster.control()})
    for (const auto& one : *group)
      for (int at = 0; at < one.instances_size(); ++at)
        connections_[one.instances(at)].known.push_back(one.connections(at));
}

void controller::count_downloads(const wire::Readers& found) {
  for (auto& [key, history] : downloads_)
    history.count = 0;
  for (const auto& reader : found.readers())
    if (const auto own = downloads_.find(reader.key());
        own != downloads_.end()
        && std::ranges::count(own->second.programs, reader.program()) != 0) {
      own->second.count += reader.downloads();
      own->second.is_confirmed |= reader.has_confirmed();
    }
}

/// A process with heartbeats can restart before its instance expires. It then
/// downloads the candidate each time, and never gets as far as listening.
bool controller::keeps_downloading(const wire::Roster::Client& client) const {
  const auto own = downloads_.find(client.key());
  return own != downloads_.end() && !own->second.is_confirmed
         && own->second.count
                > client.listeners() + controlling::restarts_tolerated;
}

void controller::judge_health(const rollout_state& of, const observation& seen,
                              wire::Evidence& evidence, verdict& out) {
  using namespace controlling;
  // A new leader does not know why clients have moved, and a silent member may
  // have failed before its state shows that.
  const bool counts_restarts =
      seen.is_settled && seen.is_complete && !is_first_sample_;
  std::unordered_set<std::uint64_t> good;
  for (const auto& instance : seen.instances) {
    const auto found = connections_.find(instance.id);
    if (found == connections_.end() || !instance.is_healthy)
      continue;
    auto& [known, restarts] = found->second;
    if (restarts <= restarts_tolerated
        && std::ranges::count(known, instance.connection) == 0) {
      known.push_back(instance.connection);
      restarts += counts_restarts ? 1 : 0;
    }
    if (restarts <= restarts_tolerated)
      good.insert(instance.id);
  }
  const auto count = [&](const auto& clients, Evidence::Group& group) {
    for (const auto& one : clients) {
      if (one.instances().empty())
        continue;
      const bool is_bad =
          keeps_downloading(one)
          || !std::ranges::all_of(
              one.instances(), [&good](auto id) { return good.contains(id); });
      group.set_clients(group.clients() + 1);
      group.set_bad(group.bad() + (is_bad ? 1 : 0));
      if (is_bad && &clients == &of.roster.selected()
          && evidence.bad_clients_size() < bad_clients_max)
        evidence.add_bad_clients(one.key());
    }
  };
  count(of.roster.selected(), *evidence.mutable_selected());
  count(of.roster.control(), *evidence.mutable_control());
  if (connections_.empty())
    return;
  if (!seen.is_settled)
    out.doubt = clients_may_move;
  else if (is_worse(evidence.selected(), evidence.control()))
    out.failure = comparison_text(evidence);
  else if (is_worse(evidence.selected(), {})
           || is_worse(evidence.control(), {}))
    out.outage = comparison_text(evidence);
}

/// One restart is no failure. If the change has caused it, the next one comes
/// within another bake time.
void controller::bake_again_after_restarts(const wire::Roster& roster) {
  const auto has_restarted = [this](std::uint64_t instance) {
    return connections_.at(instance).restarts != 0;
  };
  const auto restarted_in = [&has_restarted](const auto& clients) {
    wire::Evidence::Group out;
    for (const auto& one : clients) {
      out.set_clients(out.clients() + (one.instances().empty() ? 0 : 1));
      if (std::ranges::any_of(one.instances(), has_restarted))
        out.set_bad(out.bad() + 1);
    }
    return out;
  };
  if (is_baking_again_
      || !controlling::is_worse(restarted_in(roster.selected()),
                                restarted_in(roster.control())))
    return;
  is_baking_again_ = true;
  baked_ = {};
  last_good_.reset();
}

controller::verdict controller::judge(const rollout_state& of,
                                      const observation& seen,
                                      wire::Step& step) {
  using namespace controlling;
  verdict out;
  auto& evidence = *step.mutable_evidence();
  if (!is_counting(of.progress))
    count_downloads(seen.readers);
  judge_health(of, seen, evidence, out);
  bake_again_after_restarts(of.roster);
  for (std::size_t at = 0; const auto& check : of.plan.checks()) {
    const auto found = at < seen.checks.size()
                           ? seen.checks[at]
                           : check_result{{}, "it has not run"};
    const auto name = "query " + to_string(++at);
    evidence.add_checks(found.value ? number_text(*found.value)
                                    : found.problem);
    if (found.value > check.max())
      out.failure = name + " returned " + number_text(*found.value)
                    + ", above its limit of " + number_text(check.max());
    else if (!found.value || !found.problem.empty())
      out.doubt = name + " has no result: " + found.problem;
  }
  evidence.set_roster(static_cast<std::uint32_t>(of.roster.selected_size()));
  evidence.set_fetched(of.progress.evidence().fetched());
  if (!is_counting(of.progress))
    evidence.set_fetched(
        std::max(evidence.fetched(), count_fetched(of.roster, seen.readers)));
  step.set_has_arrived(of.progress.has_arrived()
                       || std::uint64_t{100} * evidence.fetched()
                              >= arrived_percent * evidence.roster());
  if (!step.has_arrived() && !of.plan.timed_only())
    out.doubt = "only " + to_string(evidence.fetched()) + " of "
                + to_string(evidence.roster())
                + " selected clients have fetched the change";
  return out;
}

/// Waits until no more clients answer. If they give no evidence, it gives the
/// slow ones all the time that a roll call has.
std::optional<wire::Step> controller::count_clients(const rollout_state& of,
                                                    const observation& seen,
                                                    std::string& waits_for) {
  if (!seen.is_settled || !seen.is_complete) {
    waits_for = seen.is_settled ? "a member has not reported its clients"
                                : controlling::clients_may_move;
    return std::nullopt;
  }
  const auto answers = seen.readers.readers_size();
  const bool is_growing = answers > std::exchange(answers_, answers);
  const bool is_over = ++counted_samples_ >= roll_call_max;
  if (!waits_for.empty())
    return std::nullopt;
  waits_for = "the clients are being counted";
  if (!is_over && (is_growing || counted_samples_ == 1))
    return std::nullopt;
  auto step = choose_clients(of.plan, of.seed, of.progress, seen);
  if (!is_over && step.kind() != wire::Step::ENTER_STAGE)
    return std::nullopt;
  return step;
}

wire::Step controller::decide(const rollout_state& of, const observation& seen,
                              steady_time now) {
  using namespace controlling;
  follow(of);
  const auto& progress = of.progress;
  const bool is_paused = progress.state() == wire::Progress::PAUSED;
  Step step;
  const auto found = progress.roster() == 0 ? verdict{} : judge(of, seen, step);
  is_first_sample_ = false;
  failures_ = found.failure.empty() ? 0 : failures_ + 1;
  outages_ = found.outage.empty() ? 0 : outages_ + 1;
  auto& evidence = *step.mutable_evidence();
  auto& waits_for = *evidence.mutable_waits_for();
  for (const auto* text : {&found.doubt, &found.outage, &found.failure})
    if (!text->empty())
      waits_for = *text;

  // Only the time between two good samples counts.
  const bool bakes =
      waits_for.empty() && !is_paused && progress.next_stage() == 0;
  idle_samples_ = is_paused || (bakes && last_good_) ? 0 : idle_samples_ + 1;
  if (bakes && last_good_)
    baked_ +=
        std::min(std::chrono::duration_cast<milliseconds>(now - *last_good_),
                 2 * interval_);
  last_good_ = bakes ? std::optional(now) : std::nullopt;
  evidence.set_baked_ms(static_cast<std::uint64_t>(baked_.count()));

  if (failures_ >= confirmations)
    return with_kind(std::move(step), Step::ROLL_BACK, found.failure);
  if (is_paused)
    return step;
  if (outages_ >= confirmations)
    return with_kind(std::move(step), Step::PAUSE, found.outage);
  if (progress.needs_roll_call())
    return with_kind(std::move(step), Step::CALL_ROLL);
  if (is_counting(progress)) {
    if (auto chosen = count_clients(of, seen, waits_for)) {
      chosen->mutable_evidence();
      return std::move(*chosen);
    }
  } else if (const std::chrono::seconds needed{
                 stage_of(of.plan, progress.stage()).bake_seconds()};
             bakes && baked_ >= needed) {
    return std::cmp_equal(progress.stage(), of.plan.stages_size())
               ? with_kind(std::move(step), Step::COMPLETE)
               : with_kind(std::move(step), Step::CALL_ROLL);
  }
  if (idle_samples_ < idle_samples_max || waits_for.empty())
    return step;
  const auto reason = "there is no evidence: " + waits_for;
  return with_kind(std::move(step), Step::PAUSE, reason);
}

} // namespace muster::rollout
