#include "actors/core/model/changes/requests.hpp"

#include <algorithm>
#include <iterator>
#include <optional>
#include <string>
#include <utility>

#include "actors/core/model/changes/actions.hpp"
#include "actors/core/model/changes/guard.hpp"
#include "actors/core/model/changes/lifecycle.hpp"
#include "actors/core/model/changes/limits.hpp"
#include "actors/core/model/changes/served.hpp"
#include "actors/core/model/changes/stages.hpp"
#include "actors/core/rollout/progress.hpp"

namespace muster::model::changes {

namespace {
namespace requesting {

using pb::rollouts::Step;
using wire::Change;
using command_rows = table<details_table::id, pb::Command>;

bool are_same(const part_list& one, const part_list& other) {
  return std::ranges::equal(one, other, {}, &to_bytes, &to_bytes);
}

/// The effect of an action on a draft.
struct trial {
  trial(const apply_step& step, const pb::Command& action,
        const wire::Target& target)
      : draft(step.state),
        done(run_action({step.time_ms, step.partition, step.index, draft},
                        action)),
        parts(differences(served_by(step.state, target),
                          served_by(draft, target))) {}

  draft_state draft;
  applied done;
  part_list parts;
};

/// Runs one operation on a draft of its own.
class runner {
public:
  runner(const apply_step& step, const wire::Operation& operation,
         std::vector<pb::policies::Document>* to_validate)
      : step_(step),
        on_{step.state, step.time_ms, step.partition, operation.by()},
        operation_(operation), api_(api_of(operation.target())),
        to_validate_(to_validate), out_(step.done(0, false)) {}

  applied run() {
    result<void> done;
    if (operation_.has_request())
      done = request(command_rows::parse(operation_.request()), nullptr);
    else if (operation_.has_rollout())
      done = step_rollout(operation_.rollout().step());
    else
      done = operation_.has_revert() ? revert() : decide_on_change();
    if (!done)
      return step_.refuse(std::move(done.error()));
    if (out_.result.code == errc::ok) {
      out_.result.id = row_.id();
      out_.result.data = to_bytes(row_);
    }
    return std::move(out_);
  }

private:
  result<Change> load(std::uint64_t id) const {
    auto row = find_change(step_.state, id);
    if (!row || target_key(row->target()) != target_key(operation_.target())
        || row->gray() != operation_.gray())
      return fail(errc::not_found, "there is no change " + text_of(id));
    return std::move(*row);
  }

  std::string text_of(std::uint64_t id) const {
    return id_text({id, step_.partition.value});
  }

  wire::Details details_of(const Change& row) const {
    return details_table::get(step_.state, change_key(row.id()))
        .value_or(wire::Details{});
  }

  void keep(trial& tried) {
    tried.draft.write_to(step_.state);
    std::ranges::move(tried.done.events, std::back_inserter(out_.events));
  }

  /// `original` is the change that this one reverts, if any.
  result<void> request(pb::Command action, const Change* original) {
    const auto& target = operation_.target();
    const bool is_reviewed = rule_for(step_.state, target).has_value();
    action = api_.frozen(step_.state, std::move(action), on_.by.name(),
                         operation_.comment(), is_reviewed);
    trial tried(step_, action, target);
    if (tried.done.result.code != errc::ok)
      return std::unexpected(tried.done.result.to_error());
    if (to_validate_ != nullptr) {
      *to_validate_ =
          documents_in(step_.state, tried.draft, approval::is_given);
    } else if (auto refusal =
                   refusal_of(step_, tried.draft, approval::is_given)) {
      out_ = std::move(*refusal);
      return {};
    }
    if (const auto proposal = api_.proposal_in(action, tried.done.result)) {
      keep(tried);
      row_ = find_change(step_.state, proposal).value_or(Change{});
    } else if (tried.parts.empty()) {
      return keep_main_version();
    } else {
      MUSTER_TRY(store(action, tried));
    }
    if (original != nullptr && row_.has_details())
      row_.set_reverts(original->id());
    MUSTER_TRY(add_stages());
    change_table::put(step_.state, change_key(row_.id()), row_);
    const bool is_free =
        original != nullptr && row_.has_details() && original->reverts() == 0
        && step_.time_ms < updated_ms(*original) + revert_window_ms;
    const bool needs_nobody = row_.status() == Change::APPROVED
                              || (!row_.has_rule() && !is_proposal(row_));
    if (is_free && !row_.has_progress())
      row_.clear_rollout();
    if (!operation_.emergency().empty())
      return complete_unapproved(operation_.emergency());
    return (is_free || needs_nobody) && !row_.has_progress()
               ? complete_unapproved({})
               : result<void>{};
  }

  /// During a rollout, some clients have something else, so the request is not
  /// without effect.
  result<void> keep_main_version() {
    auto running = running_change(step_.state, operation_.target());
    if (!running)
      return {};
    if (operation_.emergency().empty()) {
      Change unstored;
      *unstored.mutable_target() = operation_.target();
      return require_turn(on_, unstored);
    }
    row_ = std::move(*running);
    end_stages(on_, row_, Step::ROLL_BACK,
               "emergency: " + operation_.emergency());
    api_.serve_overlay(step_, row_.target(), std::nullopt, out_);
    return {};
  }

  /// A repeated request keeps the stages that its reviewers may have seen.
  result<void> add_stages() {
    if (!row_.has_details())
      return operation_.has_plan()
                 ? fail(errc::invalid_argument,
                        "a config with Conflux's own approval has stages only "
                        "under a policy that requires them")
                 : result<void>{};
    const auto earlier = to_bytes(row_.rollout());
    MUSTER_TRY(plan_stages(row_, details_of(row_).parts(),
                           operation_.has_plan()
                               ? std::optional(operation_.plan())
                               : std::nullopt));
    if (is_repeated_ && earlier != to_bytes(row_.rollout()))
      return fail(errc::already_exists,
                  "you have requested this with other stages as "
                      + text_of(row_.id()) + "; cancel or abort that first");
    return {};
  }

  result<void> store(const pb::Command& action, trial& tried) {
    // A repeated request, as after a timeout, must not fill the reviewers'
    // list.
    for (auto& other : open_changes(step_.state, operation_.target()))
      if (other.author() == on_.by.name() && !is_proposal(other)
          && are_same(details_of(other).parts(), tried.parts)) {
        row_ = std::move(other);
        is_repeated_ = true;
        return {};
      }
    // The stored row has the name as it is spelled in the API.
    auto touched = touched_by(step_.state, tried.draft);
    const auto own = touched.find(target_key(operation_.target()));
    if (own == touched.end() || gray_of(action) != operation_.gray())
      return fail(errc::invalid_argument, "the command is for another config");
    *row_.mutable_target() = std::move(own->second);
    row_.set_gray(operation_.gray());
    // A revert releases earlier values, and none of the current edits.
    if (!operation_.has_revert())
      for (const auto& name : api_.editors_of(step_.state, action))
        row_.add_editors(name);
    wire::Details details;
    *details.mutable_parts() = std::move(tried.parts);
    details.set_action(to_bytes(action));
    if (const auto undo = api_.undo_of(step_.state, row_.target(), action))
      details.set_undo(to_bytes(*undo));
    return open(on_, row_, details, operation_.comment());
  }

  result<void> check_revert(const Change& original,
                            const wire::Details& details) const {
    MUSTER_TRY(require_status(original, Change::EXECUTED));
    if (details.undo().empty())
      return fail(errc::failed_precondition,
                  "this kind of change cannot be reverted; request a new one");
    const auto last = change_table::read_by<change_index>(
        step_.state, completed_prefix(original.target()), {}, 1);
    const auto served = served_by(step_.state, original.target());
    const auto is_served = [&served](const wire::Part& part) {
      const auto now = served.find(part.name());
      return now == served.end()
                 ? !part.has_after()
                 : part.has_after() && now->second == part.after();
    };
    if (last.rows.empty() || last.rows.front().second.id() != original.id()
        || !std::ranges::all_of(details.parts(), is_served))
      return fail(errc::failed_precondition,
                  "the config has changed since then, and only its last change "
                  "can be reverted; request a new one");
    return {};
  }

  result<void> revert() {
    const auto original = load(operation_.revert());
    MUSTER_TRY(original);
    const auto details = details_of(*original);
    MUSTER_TRY(check_revert(*original, details));
    return request(command_rows::parse(details.undo()), &*original);
  }

  result<void> decide_on_change() {
    const auto& decision = operation_.decision();
    auto row = load(decision.change());
    MUSTER_TRY(row);
    row_ = std::move(*row);
    if (!operation_.emergency().empty())
      return complete_unapproved(operation_.emergency());
    MUSTER_TRY(decide(on_, row_, decision.to(), operation_.comment()));
    return row_.status() == Change::APPROVED ? proceed() : result<void>{};
  }

  result<void> complete_unapproved(const std::string& emergency) {
    if (!is_open(row_))
      return require_status(row_, Change::PENDING);
    if (emergency.empty()) {
      MUSTER_TRY(require_turn(on_, row_));
      skip_approval(on_, row_, {});
      return proceed();
    }
    auto running = running_change(step_.state, row_.target());
    if (running && running->id() != row_.id())
      end_stages(on_, *running, Step::ROLL_BACK,
                 "the emergency " + text_of(row_.id()) + " has replaced it");
    if (row_.has_progress())
      row_.mutable_progress()->set_state(pb::rollouts::Progress::BAKED);
    else
      row_.clear_rollout();
    skip_approval(on_, row_, emergency);
    MUSTER_TRY(complete());
    if (running)
      api_.serve_overlay(step_, row_.target(), std::nullopt, out_);
    return {};
  }

  result<void> proceed() {
    return row_.has_rollout() ? begin_stages(on_, row_) : complete();
  }

  result<void> step_rollout(const Step& step) {
    auto row = load(operation_.rollout().change());
    MUSTER_TRY(row);
    row_ = std::move(*row);
    const bool has_begun = row_.progress().roll_call() != 0;
    MUSTER_TRY(record_step(on_, row_, step));
    switch (step.kind()) {
    case Step::CALL_ROLL:
    case Step::ENTER_STAGE:
      return has_begun ? select(api_.overlay_of(step_.state, row_.target()))
                       : offer_candidate();
    case Step::COMPLETE:
      MUSTER_TRY(complete());
      break;
    case Step::ROLL_BACK:
    case Step::REFUSE:
    case Step::EXPIRE:
      end_stages(on_, row_, step.kind(), step.reason());
      break;
    default:
      return {};
    }
    // After the write, so that no client gets the old version in between.
    api_.serve_overlay(step_, row_.target(), std::nullopt, out_);
    return {};
  }

  /// The candidate is what the change would leave as the main version now.
  result<void> offer_candidate() {
    draft_state draft(step_.state);
    const apply_step drafted{step_.time_ms, step_.partition, step_.index,
                             draft};
    runner rehearsal(drafted, operation_, nullptr);
    auto& row = rehearsal.row_ = row_;
    row.mutable_progress()->set_state(pb::rollouts::Progress::BAKED);
    change_table::put(draft, change_key(row.id()), row);
    MUSTER_TRY(rehearsal.complete());
    if (row.status() != Change::EXECUTED) {
      end_stages(on_, row_, row.is_stale() ? Step::EXPIRE : Step::REFUSE,
                 row.history().rbegin()->comment());
      return {};
    }
    if (auto refusal = refusal_of(step_, draft, approval::is_given)) {
      out_ = std::move(*refusal);
      return {};
    }
    return select(api_.candidate_in(draft, row_.target()));
  }

  result<void> select(std::optional<Overlay> overlay) {
    if (!overlay)
      return fail(errc::aborted, "the config has changed since the request");
    const auto& progress = row_.progress();
    overlay->set_selection(
        rollout::selection_text(row_.rollout(), progress.stage(),
                                seed_of(row_, step_.partition), progress));
    api_.serve_overlay(step_, row_.target(), std::move(overlay), out_);
    return {};
  }

  result<void> complete() {
    if (!is_proposal(row_)) {
      finish(on_, row_, write());
      return {};
    }
    trial tried(step_, api_.execution_of(row_.id(), on_.by.name()),
                row_.target());
    if (tried.done.result.code != errc::ok)
      return std::unexpected(tried.done.result.to_error());
    keep(tried);
    row_ = find_change(step_.state, row_.id()).value_or(row_);
    return {};
  }

  /// Writes exactly what the reviewers have seen, or nothing.
  result<void> write() {
    MUSTER_TRY(check_rule(step_.state, row_));
    const auto details = details_of(row_);
    trial tried(step_, command_rows::parse(details.action()), row_.target());
    if (tried.done.result.code != errc::ok)
      return std::unexpected(tried.done.result.to_error());
    if (!are_same(tried.parts, details.parts()))
      return fail(errc::aborted, "the config has changed since the request");
    if (auto violation =
            find_violation(step_.state, tried.draft, approval::is_given))
      return fail(errc::aborted, std::move(violation->message));
    keep(tried);
    return {};
  }

  const apply_step& step_;
  const work on_;
  const wire::Operation& operation_;
  const config_api& api_;
  std::vector<pb::policies::Document>* to_validate_;
  applied out_;
  bool is_repeated_ = false;
  Change row_; ///< empty while there is nothing to change
};

} // namespace requesting
} // namespace

applied run_operation(const apply_step& step, const wire::Operation& operation,
                      std::vector<pb::policies::Document>* to_validate) {
  draft_state draft(step.state);
  const apply_step drafted{step.time_ms, step.partition, step.index, draft};
  auto out = requesting::runner(drafted, operation, to_validate).run();
  if (out.result.code == errc::ok)
    draft.write_to(step.state);
  return out;
}

} // namespace muster::model::changes
