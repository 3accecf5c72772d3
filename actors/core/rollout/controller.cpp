#include "actors/core/rollout/controller.hpp"

#include <algorithm>
#include <string_view>
#include <unordered_set>
#include <utility>

#include "actors/core/rollout/departures.hpp"
#include "actors/core/rollout/progress.hpp"
#include "actors/core/rollout/roster.hpp"
#include "actors/core/rollout/selection.hpp"

namespace muster::rollout {

namespace {
namespace controlling {

using std::to_string;
using wire::Evidence;
using wire::Step;

constexpr const char* clients_may_move =
    "clients may be reconnecting, because a member has failed, started or "
    "moved them";
constexpr const char* member_is_silent =
    "a member has not reported its clients";
constexpr const char* nobody_is_left = "no selected client is left";

/// A reader that has left before it fetched the change is not waited for.
void count_fetched(const fleet& known, Evidence& evidence) {
  std::unordered_set<std::string_view> keys;
  for (const auto& [id, client] : known.readers)
    if (client.has_change())
      keys.insert(client.key);
  for (const auto& [id, client] : known.readers) {
    if (!client.is_in_roster || !client.is_selected)
      continue;
    const bool has_fetched = keys.contains(client.key);
    evidence.set_fetched(evidence.fetched() + (has_fetched ? 1 : 0));
    evidence.set_roster(evidence.roster()
                        + (has_fetched || client.is_present() ? 1 : 0));
  }
}

milliseconds bake_time_of(const rollout_state& state) {
  if (state.progress.is_promoted())
    return {};
  return std::chrono::seconds{
      stage_of(state.plan, state.progress.stage()).bake_seconds()};
}

Step with_kind(Step step, Step::Kind kind, std::string reason = {}) {
  step.set_kind(kind);
  step.set_reason(std::move(reason));
  return step;
}

/// The samples of a pause must keep showing which service has caused it.
Step report_in_pause(Step step, const wire::Progress& progress) {
  if (progress.roster() == 0)
    return {};
  const auto& earlier = progress.evidence().services();
  const auto cause =
      std::ranges::find_if(earlier, &Evidence::Service::is_concerned);
  auto& rows = *step.mutable_evidence()->mutable_services();
  if (cause == earlier.end()
      || std::ranges::any_of(rows, &Evidence::Service::is_concerned))
    return step;
  for (auto& row : rows)
    row.set_is_concerned(row.name() == cause->name()
                         && row.is_program() == cause->is_program());
  return step;
}

/// Whether the stage has selected readers, and all of them may be gone.
bool are_all_away(const fleet& known) {
  bool has_away = false;
  for (const auto& [id, client] : known.readers)
    if (client.is_selected && client.is_present()) {
      if (!client.away)
        return false;
      has_away = true;
    }
  return has_away;
}

} // namespace controlling
} // namespace

std::string controller::findings::waits_for() const {
  for (const auto* text :
       {&readers.failure, &violation, &readers.doubt, &missing_result})
    if (!text->empty())
      return *text;
  return {};
}

void controller::follow(const rollout_state& state) {
  const auto& progress = state.progress;
  if (std::exchange(roll_call_, progress.roll_call()) != progress.roll_call()) {
    counted_samples_ = answers_ = idle_samples_ = 0;
    due_at_.reset();
  }
  if (std::exchange(roster_, progress.roster()) == progress.roster())
    return;
  baked_ = {};
  last_good_.reset();
  due_at_.reset();
  violations_ = idle_samples_ = deserted_samples_ = 0;
  if (progress.roster() == 0)
    known_ = accept_losses(state.roster, known_);
  else
    begin_stage(state, known_);
}

controller::findings controller::judge(const rollout_state& state,
                                       const observation& seen, steady_time now,
                                       wire::Step& step) {
  using namespace controlling;
  auto& evidence = *step.mutable_evidence();
  findings out{.readers = judge_readers(seen.time_ms, known_, evidence)};
  // If only time and queries decide, it does not matter where the clients are.
  const bool judges_readers =
      evidence.selected().clients() + evidence.control().clients() != 0;
  if (judges_readers && (!seen.is_settled || !seen.is_complete))
    out.readers = {.doubt =
                       seen.is_settled ? member_is_silent : clients_may_move};
  else
    mark_tested(now, bake_time_of(state), interval_, known_);
  for (std::size_t at = 0; const auto& check : state.plan.checks()) {
    const auto found = at < seen.checks.size()
                           ? seen.checks[at]
                           : check_result{{}, "it has not run"};
    const auto name = "query " + to_string(++at);
    evidence.add_checks(found.value ? number_text(*found.value)
                                    : found.problem);
    if (found.value > check.max())
      out.violation = name + " returned " + number_text(*found.value)
                      + ", above its limit of " + number_text(check.max());
    else if (!found.value || !found.problem.empty())
      out.missing_result = name + " has no result: " + found.problem;
  }
  count_fetched(known_, evidence);
  evidence.mutable_departed_clients()->Add(known_.departed.begin(),
                                           known_.departed.end());
  step.set_has_arrived(state.progress.has_arrived()
                       || std::uint64_t{100} * evidence.fetched()
                              >= arrived_percent * evidence.roster());
  if (!step.has_arrived() && !state.plan.timed_only())
    out.readers.doubt = "only " + to_string(evidence.fetched()) + " of "
                        + to_string(evidence.roster())
                        + " selected clients have fetched the change";
  return out;
}

/// Only the time between two good samples counts.
void controller::count_bake_time(bool bakes, steady_time now) {
  if (bakes && last_good_)
    baked_ +=
        std::min(std::chrono::duration_cast<milliseconds>(now - *last_good_),
                 2 * interval_);
  last_good_ = bakes ? std::optional(now) : std::nullopt;
}

/// Whether the stage has lost all readers that could prove the change.
bool controller::is_deserted(const rollout_state& state) const {
  const auto can_prove = [](const auto& entry) {
    return entry.second.is_selected && entry.second.is_present();
  };
  return !known_.has_proof && !state.plan.timed_only()
         && state.progress.threshold() != everyone
         && std::ranges::none_of(known_.readers, can_prove);
}

/// A deployment can start a selected reader again. Otherwise the stage is
/// repeated with others, however long its bake time is.
bool controller::has_waited_for_return(const rollout_state& state) const {
  return deserted_samples_ >= deployment_gap
         || (deserted_samples_ != 0
             && baked_ + deserted_samples_ * interval_
                    >= controlling::bake_time_of(state));
}

/// A large fleet always has open cases, so a step waits only for those that
/// were open when it became due.
bool controller::awaits(const std::optional<open_case>& oldest,
                        std::string& waits_for) {
  due_at_ = due_at_.value_or(known_.sample);
  if (!oldest || oldest->since > *due_at_)
    return false;
  waits_for = oldest->text;
  // A case can take as long as the rollout has run, or a process needs to
  // start.
  idle_samples_ = std::max(0, known_.sample - 2 * *due_at_ - start_time);
  return true;
}

/// Waits until no more clients answer. If they give no evidence, it gives the
/// slow ones all the time that a roll call has.
std::optional<wire::Step> controller::count_clients(const rollout_state& state,
                                                    const observation& seen,
                                                    const findings& found,
                                                    std::string& waits_for) {
  using namespace controlling;
  if (!seen.is_settled || !seen.is_complete) {
    waits_for = seen.is_settled ? member_is_silent : clients_may_move;
    return std::nullopt;
  }
  const auto answers = static_cast<int>(
      std::ranges::count(seen.readers.readers(), false,
                         &wire::Readers::Reader::has_missed_roll_call));
  const bool is_growing = answers > std::exchange(answers_, answers);
  const bool is_over = ++counted_samples_ >= roll_call_max;
  if (!waits_for.empty())
    return std::nullopt;
  waits_for = "the clients are being counted";
  if ((!is_over && (is_growing || counted_samples_ == 1))
      || awaits(found.readers.oldest_case, waits_for))
    return std::nullopt;
  auto step = choose_clients(state, known_, seen.is_upgraded);
  if (!is_over && step.kind() != Step::ENTER_STAGE)
    return std::nullopt;
  step.mutable_evidence()->mutable_departed_clients()->Add(
      known_.departed.begin(), known_.departed.end());
  return step;
}

wire::Step controller::end_stage(const rollout_state& state,
                                 const observation& seen) const {
  using namespace controlling;
  const auto& progress = state.progress;
  const bool is_last =
      std::cmp_equal(progress.stage(), state.plan.stages_size());
  if (is_last && progress.threshold() == everyone)
    return with_kind({}, Step::COMPLETE);
  auto step = with_kind({}, Step::CALL_ROLL);
  step.set_repeats_stage(is_last
                         || (!known_.has_proof && !state.plan.timed_only()));
  if (step.repeats_stage() && !seen.is_upgraded)
    return with_kind({}, Step::PAUSE,
                     "no selected client has stayed for the bake time");
  return step;
}

wire::Step controller::decide(const rollout_state& state,
                              const observation& seen, steady_time now) {
  using namespace controlling;
  follow(state);
  const auto& progress = state.progress;
  const bool is_paused = progress.state() == wire::Progress::PAUSED;
  if (progress.roster() != 0 || is_counting(progress)) {
    take_sample(state, seen, known_);
    follow_readers(state, seen, now, known_);
  }
  Step step;
  const auto found =
      progress.roster() == 0 ? findings{} : judge(state, seen, now, step);
  auto& evidence = *step.mutable_evidence();
  auto& waits_for = *evidence.mutable_waits_for() = found.waits_for();
  violations_ = found.violation.empty() ? 0 : violations_ + 1;
  good_samples_ = waits_for.empty() ? good_samples_ + 1 : 0;
  bool bakes = waits_for.empty() && !is_paused && progress.next_stage() == 0;
  if (bakes && is_deserted(state)) {
    ++deserted_samples_;
    waits_for = nobody_is_left;
    bakes = false;
  } else if (std::exchange(deserted_samples_, 0) != 0) {
    due_at_.reset();
  }
  // A new leader would take such bake time for a sign that they ran well.
  bakes = bakes && !are_all_away(known_);
  idle_samples_ = is_paused || (bakes && last_good_) ? 0 : idle_samples_ + 1;
  count_bake_time(bakes, now);
  evidence.set_baked_ms(static_cast<std::uint64_t>(baked_.count()));

  if (!found.readers.failure.empty() || violations_ >= confirmations)
    return with_kind(std::move(step), Step::ROLL_BACK, found.waits_for());
  if (progress.resumes_itself() && good_samples_ >= confirmations)
    return with_kind(std::move(step), Step::RESUME,
                     "the queries have results again");
  if (is_paused)
    return report_in_pause(std::move(step), progress);
  if (progress.needs_roll_call())
    return with_kind(std::move(step), Step::CALL_ROLL);
  if (is_counting(progress)) {
    if (auto chosen = count_clients(state, seen, found, waits_for))
      return std::move(*chosen);
  } else if (((bakes && baked_ >= bake_time_of(state))
              || has_waited_for_return(state))
             && !awaits(found.readers.oldest_case, waits_for)) {
    step.MergeFrom(end_stage(state, seen));
    return step;
  }
  if (idle_samples_ < idle_samples_max || waits_for.empty())
    return step;
  step.set_resumes_itself(seen.is_upgraded && found.readers.doubt.empty()
                          && waits_for == found.missing_result);
  const auto reason = "there is no evidence: " + waits_for;
  return with_kind(std::move(step), Step::PAUSE, reason);
}

} // namespace muster::rollout
