#include "actors/core/model/changes/lifecycle.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/error_reason.hpp"
#include "actors/core/model/changes/config_api.hpp"
#include "actors/core/model/changes/limits.hpp"
#include "actors/core/model/changes/outbox.hpp"
#include "actors/core/model/changes/purge.hpp"
#include "actors/core/model/changes/stages.hpp"
#include "actors/core/model/policy/rules.hpp"
#include "actors/core/model/rows.hpp"

namespace muster::model::changes {

namespace {
namespace stepping {

using wire::Change;

/// More than one, so that old entries are removed faster than new ones arrive.
constexpr std::size_t forgotten_per_change = 4;
constexpr const char* rule_has_changed =
    "the policy's approvers or stages have changed since the request";

std::string noun_of(const Change& row) {
  return is_proposal(row) ? "proposal" : "change";
}

std::vector<Change> open_below(const state_reader& state,
                               std::string_view prefix) {
  auto page = change_table::read_by<change_index>(state, open_prefix(prefix),
                                                  {}, open_per_scope_max);
  std::vector<Change> out;
  out.reserve(page.rows.size());
  for (auto& [key, row] : page.rows)
    out.push_back(std::move(row));
  return out;
}

/// Returns an empty policy unless the config needs a change request.
pb::policies::Policy policy_for(const state_reader& state,
                                const wire::Target& target) {
  auto policy =
      policies::policy_table::get(state, policies::scope_key(scope_of(target)));
  return policy && needs_request(*policy, target) ? std::move(*policy)
                                                  : pb::policies::Policy{};
}

bool has_this_rule(const Change& row, const pb::policies::Policy& policy) {
  return to_bytes(row.rule()) == to_bytes(policy.approval())
         && to_bytes(row.minimum()) == to_bytes(policy.rollout());
}

void announce_last_step(const work& on, const Change& row) {
  const auto& step = *row.history().rbegin();
  auto notice = notice_of(on, row, event_name(row, step));
  notice.set_actor(step.actor());
  // The cause of a failure can quote the content.
  if (step.status() != Change::FAILED || row.is_rolled_back())
    notice.set_comment(step.comment());
  announce(on.state, notice);
}

Change::Step& add_step(const work& on, Change& row, Change::Status status,
                       const std::string& comment) {
  auto& step = *row.add_history();
  step.set_status(status);
  step.set_actor(on.by.name());
  step.set_comment(comment);
  step.set_time_ms(on.time_ms);
  return step;
}

/// An ended change needs its commands only to be reverted.
void drop_commands(state_writer& state, const Change& row) {
  const auto key = change_key(row.id());
  auto details = details_table::get(state, key).value_or(wire::Details{});
  details.clear_action();
  if (row.status() != Change::EXECUTED)
    details.clear_undo();
  details_table::put(state, key, details);
}

/// Gives the change the status of its last step.
void store_step(const work& on, Change& row) {
  row.set_status(row.history().rbegin()->status());
  change_table::put(on.state, change_key(row.id()), row);
  if (row.has_details() && !is_open(row))
    drop_commands(on.state, row);
  if (row.has_progress() && !is_open(row))
    roster_table::erase(on.state, change_key(row.id()));
  if (is_proposal(row))
    api_of(row.target()).announce(on.state, on.time_ms, row);
  announce_last_step(on, row);
}

void make_stale(const work& on, Change& row, const std::string& why) {
  row.set_is_stale(true);
  move_to({on.state, on.time_ms, on.partition}, row, Change::FAILED, why);
}

void forget_ended(const work& on) {
  const auto oldest = change_table::read_by<change_index>(
      on.state, encode("ended"), {}, forgotten_per_change);
  for (const auto& [key, row] : oldest.rows)
    if (updated_ms(row) + ended_kept_ms < on.time_ms)
      erase_change(on.state, row);
}

result<void> check_limits(const state_reader& state, const Change& row,
                          const wire::Details& details) {
  const auto is_full = [&state](std::string_view prefix, std::size_t limit) {
    return keys_below(state, change_index::id, open_prefix(prefix)).size()
           >= limit;
  };
  const auto scope = scope_of(row.target());
  if (details.ByteSizeLong() > details_bytes_max)
    return fail(errc::out_of_range,
                "the config is too large for a change request, which holds "
                "about 4 MiB; exempt it from the policy");
  if (is_full(target_key(row.target()), open_per_config_max))
    return fail(errc::failed_precondition,
                "the config has 20 open changes, which is the limit; reject or "
                "cancel some");
  if (is_full(policies::scope_key(scope), open_per_scope_max))
    return fail(errc::failed_precondition,
                policies::scope_in_words(scope)
                    + " has 500 open changes, which is the limit; reject or "
                      "cancel some");
  return {};
}

std::unexpected<error> denied(std::string message) {
  return fail(errc::permission_denied, std::move(message));
}

/// A directory can accept the same login in several spellings.
bool is_same_account(const Change& row, std::string_view one,
                     std::string_view other) {
  return row.has_rule() ? ascii::equal_ignoring_case(one, other) : one == other;
}

result<void> check_decider(const wire::Actor& by, const Change& row,
                           Change::Status to) {
  // Without a policy, a cluster without accounts lets anyone decide.
  if (!row.has_rule() && by.name().empty())
    return {};
  const auto noun = noun_of(row);
  const auto* author = is_proposal(row) ? "proposer" : "author";
  const bool is_author = is_same_account(row, by.name(), row.author());
  if (to == Change::APPROVED && is_author)
    return denied("a " + noun + " must be approved by someone other than its "
                  + author);
  if (to == Change::APPROVED
      && std::ranges::any_of(row.editors(), [&](const std::string& name) {
           return is_same_account(row, by.name(), name);
         }))
    return denied("you have edited what this change releases, so someone else "
                  "must approve it");
  if (to == Change::CANCELED && !is_author && !by.is_administrator())
    return denied(std::string("only the ") + author + " can cancel a " + noun
                  + "; reject it instead");
  if (!row.has_rule() || to == Change::CANCELED
      || (to == Change::REJECTED && by.is_administrator()))
    return {};
  if (by.name().empty() || by.role() != row.rule().role())
    return denied("only a logged-in account with the role " + row.rule().role()
                  + " can approve or reject this " + noun);
  return {};
}

} // namespace stepping
} // namespace

bool needs_request(const pb::policies::Policy& policy,
                   const wire::Target& target) {
  policies::served_config config{
      .path = path_of(target), .content = {}, .type = {}};
  config.is_key_values = api_of(target).has_key_values(target);
  return (policy.has_approval() || policy.has_rollout())
         && !policies::is_exempt(policy, config);
}

bool needs_request(const state_reader& state, const wire::Target& target) {
  return stepping::policy_for(state, target).has_stamp();
}

std::optional<approval_rule> rule_for(const state_reader& state,
                                      const wire::Target& target) {
  const auto policy = stepping::policy_for(state, target);
  return policy.has_approval() ? std::optional(policy.approval())
                               : std::nullopt;
}

std::vector<wire::Change> open_changes(const state_reader& state,
                                       const wire::Target& target) {
  return stepping::open_below(state, target_key(target));
}

result<void> open(const work& on, wire::Change& row,
                  const std::optional<wire::Details>& details,
                  const std::string& note) {
  const auto policy = stepping::policy_for(on.state, row.target());
  if (policy.has_rollout())
    *row.mutable_minimum() = policy.rollout();
  if (policy.has_approval()) {
    if (on.by.name().empty())
      return fail(errc::failed_precondition,
                  "the policy requires approval, which needs authentication; "
                  "enable it and log in, or remove the policy's approvers",
                  error_reason::policy_violation);
    *row.mutable_rule() = policy.approval();
  }
  if (details)
    MUSTER_TRY(stepping::check_limits(on.state, row, *details));
  stepping::forget_ended(on);
  // After a restore, an ID from a message must not name another change.
  row.set_id(
      allocate_id(on.state, "proposal", details ? on.time_ms / 1'000 : 1));
  row.set_author(on.by.name());
  row.set_created_ms(on.time_ms);
  row.set_has_details(details.has_value());
  if (details)
    details_table::put(on.state, change_key(row.id()), *details);
  move_to(on, row, wire::Change::PENDING, note);
  return {};
}

result<void> require_status(const wire::Change& row,
                            wire::Change::Status status) {
  if (row.status() == status)
    return {};
  const auto state = is_proposal(row) ? wire::Change::Status_Name(row.status())
                                      : state_name(row);
  return fail(errc::failed_precondition,
              "the " + stepping::noun_of(row) + " is " + state + ", not "
                  + (status == wire::Change::EXECUTED && !is_proposal(row)
                         ? "COMPLETED"
                         : wire::Change::Status_Name(status)));
}

result<void> check_rule(const state_reader& state, const wire::Change& row) {
  if (stepping::has_this_rule(row, stepping::policy_for(state, row.target())))
    return {};
  return fail(errc::aborted, stepping::rule_has_changed);
}

result<void> decide(const work& on, wire::Change& row, wire::Change::Status to,
                    const std::string& comment) {
  using namespace stepping;
  MUSTER_TRY(require_status(row, Change::PENDING));
  MUSTER_TRY(check_decider(on.by, row, to));
  if (to == Change::APPROVED)
    for (const auto& step : row.history())
      if (step.status() == Change::APPROVED
          && is_same_account(row, step.actor(), on.by.name()))
        return fail(errc::already_exists,
                    "you have already approved this " + noun_of(row)
                        + "; it needs the approval of another account");
  add_step(on, row, to, comment);
  if (to != Change::APPROVED || count_approvals(row) >= row.rule().count()) {
    if (to == Change::APPROVED && row.has_details())
      MUSTER_TRY(require_turn(on, row));
    store_step(on, row);
    return {};
  }
  change_table::put(on.state, change_key(row.id()), row);
  announce_last_step(on, row);
  return {};
}

void skip_approval(const work& on, wire::Change& row,
                   const std::string& emergency) {
  if (emergency.empty()) {
    row.set_status(wire::Change::APPROVED);
    return change_table::put(on.state, change_key(row.id()), row);
  }
  stepping::add_step(on, row, wire::Change::APPROVED, emergency)
      .set_is_emergency(true);
  stepping::store_step(on, row);
}

void finish(const work& on, wire::Change& row, const result<void>& written,
            const std::string& comment) {
  if (!written) {
    row.set_is_stale(row.has_details()
                     && written.error().code == errc::aborted);
    return move_to(on, row, wire::Change::FAILED, written.error().message);
  }
  move_to(on, row, wire::Change::EXECUTED, comment);
  if (auto original = row.reverts() != 0 ? find_change(on.state, row.reverts())
                                         : std::nullopt) {
    original->set_reverted_by(row.id());
    change_table::put(on.state, change_key(row.reverts()), *original);
  }
  const auto why = "the change " + id_text({row.id(), on.partition.value})
                   + " was completed first";
  for (auto& other : open_changes(on.state, row.target()))
    stepping::make_stale(on, other, why);
}

void move_to(const work& on, wire::Change& row, wire::Change::Status status,
             const std::string& comment) {
  stepping::add_step(on, row, status, comment);
  stepping::store_step(on, row);
}

wire::Notice notice_of(const work& on, const wire::Change& row,
                       const std::string& event) {
  wire::Notice out;
  out.set_type("change." + event);
  out.set_time_ms(on.time_ms);
  *out.mutable_scope() = scope_of(row.target());
  out.set_subject(path_of(row.target()));
  out.set_change(id_text({row.id(), on.partition.value}));
  out.set_approvals(count_approvals(row));
  out.set_approvals_needed(row.rule().count());
  return out;
}

void end_outdated(const work& on, const pb::policies::Scope& scope) {
  using namespace stepping;
  const auto key = policies::scope_key(scope);
  const pb::policies::Policy none;
  const auto policy = policies::policy_table::get(on.state, key).value_or(none);
  for (auto& row : open_below(on.state, key))
    if (!is_running(row)
        && !has_this_rule(row,
                          needs_request(policy, row.target()) ? policy : none))
      make_stale(on, row, rule_has_changed);
}

} // namespace muster::model::changes
