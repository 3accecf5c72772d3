#include "actors/core/model/changes/stages.hpp"

#include <utility>

#include "actors/core/base/hash.hpp"
#include "actors/core/model/changes/limits.hpp"
#include "actors/core/model/changes/outbox.hpp"
#include "actors/core/model/changes/overlays.hpp"
#include "actors/core/model/rows.hpp"
#include "actors/core/rollout/progress.hpp"

namespace muster::model::changes {

namespace {
namespace staging {

using pb::rollouts::Step;

void add_event(const work& on, wire::Change& row, const Step& step) {
  if (row.events_size() == events_max)
    row.mutable_events()->DeleteSubrange(0, 1);
  auto& event = *row.add_events();
  event.set_kind(step.kind());
  event.set_actor(on.by.name());
  event.set_comment(step.reason());
  event.set_time_ms(on.time_ms);
  auto notice = notice_of(on, row, event_name(event));
  notice.set_actor(event.actor());
  notice.set_comment(event.comment());
  announce(on.state, notice);
}

} // namespace staging
} // namespace

std::uint64_t seed_of(const wire::Change& row, partition_id partition) {
  return mix(mix(row.id()) ^ partition.value);
}

result<void> plan_stages(wire::Change& row, const part_list& parts,
                         const std::optional<pb::rollouts::Plan>& requested) {
  if (!replaces_content(parts))
    return requested ? fail(errc::invalid_argument,
                            "only a change of an existing main content can "
                            "have stages; a creation, a deletion or a gray "
                            "version has none")
                     : result<void>{};
  if (!requested && !row.has_minimum())
    return {};
  auto plan = rollout::combine(
      row.minimum(), requested.value_or(pb::rollouts::Plan{}), row.has_rule());
  MUSTER_TRY(plan);
  *row.mutable_rollout() = std::move(*plan);
  return {};
}

std::optional<wire::Change> running_change(const state_reader& state,
                                           const wire::Target& target) {
  for (auto& row : open_changes(state, target))
    if (is_running(row))
      return std::move(row);
  return std::nullopt;
}

result<void> require_turn(const work& on, const wire::Change& row) {
  const auto other = running_change(on.state, row.target());
  if (!other || other->id() == row.id())
    return {};
  const auto id = id_text({other->id(), on.partition.value});
  return fail(errc::failed_precondition,
              "the change " + id + " of this config is " + state_name(*other)
                  + "; wait for its end, or run `musterctl change abort " + id
                  + '`');
}

result<void> begin_stages(const work& on, wire::Change& row) {
  if (keys_below(on.state, running_index::id, {}).size() >= running_max)
    return fail(errc::failed_precondition,
                "the config's partition has 50 rollouts, which is the limit; "
                "wait for some to end");
  *row.mutable_progress() = rollout::initial_progress();
  change_table::put(on.state, change_key(row.id()), row);
  return {};
}

result<void> record_step(const work& on, wire::Change& row,
                         const pb::rollouts::Step& step) {
  using pb::rollouts::Step;
  if (!is_running(row))
    return fail(errc::failed_precondition,
                "the change is " + state_name(row) + ", not RUNNING or PAUSED");
  MUSTER_TRY(rollout::take_step(row.rollout(), step, *row.mutable_progress()));
  const auto key = change_key(row.id());
  if (step.kind() == Step::ENTER_STAGE)
    roster_table::put(on.state, key, step.roster());
  if (step.kind() == Step::ENTER_STAGE || step.kind() == Step::PAUSE
      || step.kind() == Step::RESUME || step.kind() == Step::PROMOTE)
    staging::add_event(on, row, step);
  change_table::put(on.state, key, row);
  return {};
}

void end_stages(const work& on, wire::Change& row,
                pb::rollouts::Step::Kind kind, const std::string& reason) {
  row.set_is_rolled_back(kind == pb::rollouts::Step::ROLL_BACK);
  row.set_is_stale(kind == pb::rollouts::Step::EXPIRE);
  move_to(on, row, wire::Change::FAILED, reason);
}

} // namespace muster::model::changes
