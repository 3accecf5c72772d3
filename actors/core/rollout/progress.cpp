#include "actors/core/rollout/progress.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/rollout/selection.hpp"

namespace muster::rollout {

namespace {
namespace progressing {

using wire::Progress;
using wire::Step;

result<void> require(bool holds, const char* otherwise) {
  return holds ? result<void>{} : fail(errc::failed_precondition, otherwise);
}

result<void> check_step(const wire::Plan& plan, const Step& step,
                        const Progress& progress) {
  const bool is_paused = progress.state() == Progress::PAUSED;
  const bool is_last = std::cmp_equal(progress.stage(), plan.stages_size());
  if (step.has_if_revision() && step.if_revision() != progress.revision())
    return fail(errc::aborted, "the rollout has moved on");
  switch (step.kind()) {
  case Step::PAUSE:
    return require(!is_paused || step.has_if_revision()
                       || progress.resumes_itself(),
                   "the change is already PAUSED");
  case Step::RESUME:
    return require(is_paused, "the change is RUNNING, not PAUSED");
  case Step::CALL_ROLL:
    return require(!is_paused
                       && (progress.needs_roll_call()
                           || (progress.next_stage() == 0
                               && (!is_last || step.repeats_stage()))),
                   "no roll call is due");
  case Step::PROMOTE:
    MUSTER_TRY(require(!is_paused, "the change is PAUSED; resume it first"));
    return require(progress.next_stage() == 0 && !progress.is_promoted(),
                   "the stage is not baking; wait until the next one begins");
  case Step::ENTER_STAGE:
    return require(!is_paused && is_counting(progress), "no stage is due");
  case Step::COMPLETE:
    return require(!is_paused && is_last && progress.next_stage() == 0
                       && progress.threshold() == everyone,
                   "the last stage has not begun");
  default:
    return {};
  }
}

void enter_stage(const Step& step, Progress& progress) {
  // A resumed or repeated stage is entered again.
  if (progress.stage() != progress.next_stage())
    progress.add_sizes();
  *progress.mutable_sizes()->rbegin() = step.size();
  progress.set_stage(progress.next_stage());
  progress.set_next_stage(0);
  progress.set_threshold(std::max(progress.threshold(), step.threshold()));
  if (progress.threshold() == everyone)
    progress.clear_listed();
  else if (!step.listed().empty())
    progress.set_listed(step.listed());
  progress.set_ignores_zones(progress.ignores_zones() || step.ignores_zones());
  progress.set_roster(progress.roll_call());
  progress.set_has_arrived(false);
  progress.set_is_promoted(false);
  progress.set_has_risk(false);
  *progress.mutable_services() = step.services();
}

void resume(const Step& step, Progress& progress) {
  progress.set_state(Progress::RUNNING);
  if (progress.resumes_itself() && step.has_if_revision())
    progress.set_is_paused_by_job(false);
  progress.set_resumes_itself(false);
  // After a pause by hand, clients that have crashed meanwhile must still
  // count.
  if (!progress.is_paused_by_job())
    return progress.set_needs_roll_call(progress.next_stage() != 0);
  if (progress.next_stage() == 0)
    progress.set_next_stage(progress.stage());
  progress.set_is_paused_by_job(false);
  progress.set_needs_roll_call(true);
  progress.set_roster(0);
  // The next roll call sets it, so that a restore pauses the rollout only once.
  progress.set_epoch(0);
  progress.clear_evidence();
}

} // namespace progressing
} // namespace

wire::Progress initial_progress() {
  wire::Progress out;
  out.set_revision(1);
  out.set_next_stage(1);
  out.set_needs_roll_call(true);
  return out;
}

result<void> take_step(const wire::Plan& plan, const wire::Step& step,
                       wire::Progress& progress) {
  using namespace progressing;
  MUSTER_TRY(check_step(plan, step, progress));
  progress.set_revision(progress.revision() + 1);
  if (step.has_evidence())
    *progress.mutable_evidence() = step.evidence();
  progress.set_has_arrived(progress.has_arrived() || step.has_arrived());
  if (step.kind() == Step::CALL_ROLL) {
    if (progress.next_stage() == 0)
      progress.set_next_stage(progress.stage()
                              + (step.repeats_stage() ? 0 : 1));
    progress.set_needs_roll_call(false);
    progress.set_roll_call(progress.roll_call() + 1);
    progress.set_epoch(step.epoch());
  } else if (step.kind() == Step::ENTER_STAGE) {
    enter_stage(step, progress);
  } else if (step.kind() == Step::PAUSE) {
    progress.set_state(Progress::PAUSED);
    progress.set_needs_roll_call(progress.next_stage() != 0);
    progress.set_is_paused_by_job(step.has_if_revision());
    progress.set_resumes_itself(step.resumes_itself());
    progress.set_has_risk(progress.has_risk() || step.has_risk());
  } else if (step.kind() == Step::RESUME) {
    resume(step, progress);
  } else if (step.kind() == Step::PROMOTE) {
    progress.set_is_promoted(true);
  } else if (step.kind() == Step::COMPLETE) {
    progress.set_state(Progress::BAKED);
  }
  return {};
}

std::string selection_text(const wire::Plan& plan, std::uint32_t stage,
                           std::uint64_t seed, const wire::Progress& progress) {
  std::string zones;
  std::string networks;
  const auto add = [](std::string& to, const auto& names) {
    for (const auto& name : names)
      to.append(to.empty() ? "" : ",").append(name);
  };
  const auto last_with_zones = progress.ignores_zones() ? 0 : stage;
  for (std::uint32_t number = 1; number <= last_with_zones; ++number) {
    add(zones, stage_of(plan, number).zones());
    add(networks, stage_of(plan, number).networks());
  }
  return selection{seed,     progress.roll_call(), progress.threshold(), zones,
                   networks, progress.listed()}
      .text();
}

} // namespace muster::rollout
