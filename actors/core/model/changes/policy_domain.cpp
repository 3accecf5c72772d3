#include "actors/core/model/changes/policy_domain.hpp"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "actors/core/model/changes/config_api.hpp"
#include "actors/core/model/changes/lifecycle.hpp"
#include "actors/core/model/changes/outbox.hpp"
#include "actors/core/model/changes/webhooks.hpp"
#include "actors/core/model/check.hpp"
#include "actors/core/model/row_recorder.hpp"
#include "actors/core/rollout/plan.hpp"

namespace muster::model::policies {

namespace {
namespace policy_rows {

/// A verdict is kept until another command gets its slot, which takes at least
/// this many log entries. A proposer that is slower validates again.
constexpr std::uint64_t verdict_slots = 4'096;
/// No copy arrives later than this after a removal.
constexpr std::uint64_t removal_kept_ms = std::uint64_t{7} * 24 * 3'600'000;
constexpr std::size_t digest_bytes_max = 64;
constexpr std::size_t author_bytes_max = 1'024;
constexpr std::size_t page_rows_max = 200;
constexpr std::size_t page_bytes_max = std::size_t{2} << 20U;
constexpr std::size_t held_rows_max = 1'000;

// -- commands -----------------------------------------------------------------

std::vector<wire::Stamp> all_stamps(const state_reader& state) {
  std::vector<wire::Stamp> out;
  state.scan(stamp_table::id, {}, [&](std::string_view, std::string_view raw) {
    out.push_back(stamp_table::parse(raw));
    return true;
  });
  return out;
}

void store(const apply_step& step, const wire::Policy& policy) {
  for (const auto& old : all_stamps(step.state))
    if (old.is_removed() && !old.is_pending()
        && old.revision() + removal_kept_ms < step.time_ms)
      stamp_table::erase(step.state, scope_key(old.scope()));
  const auto& stamp = policy.stamp();
  const auto key = scope_key(stamp.scope());
  if (stamp.scope().api() == wire::Scope::CLUSTER)
    changes::replace_webhooks(step.state, policy.webhooks());
  const bool existed = step.state.get(policy_table::id, key).has_value();
  if (existed == stamp.is_removed())
    add_to_count(step.state, verdict_table, policy_count_key, existed ? -1 : 1);
  if (stamp.is_removed())
    policy_table::erase(step.state, key);
  else
    policy_table::put(step.state, key, policy);
  stamp_table::put(step.state, key, stamp);
  // What is still refused is recorded again when it is retried.
  held_table::erase_prefix(step.state, key);
  changes::end_outdated({step.state, step.time_ms, step.partition},
                        stamp.scope());
}

/// Tells those who watch over a policy what it requires from now on.
void announce_revision(const apply_step& step, const wire::Policy& policy) {
  const auto& stamp = policy.stamp();
  const auto& rule = policy.approval();
  pb::changes::Notice notice;
  notice.set_type(stamp.is_removed() ? "policy.removed" : "policy.changed");
  notice.set_time_ms(step.time_ms);
  *notice.mutable_scope() = stamp.scope();
  notice.set_actor(stamp.author());
  notice.set_approvals_needed(rule.count());
  if (!stamp.is_removed())
    notice.set_comment(
        "approvers: " + (rule.count() == 0 ? "none" : rule.role())
        + ", schemas: " + std::to_string(policy.schemas_size())
        + ", exemptions: " + std::to_string(policy.exemptions_size())
        + ", trusted sources: " + std::to_string(policy.trusted_sources_size())
        + ", masks: " + std::to_string(policy.masks_size()) + ", stages: "
        + (policy.has_rollout() ? rollout::stages_text(policy.rollout())
                                : "none"));
  changes::announce(step.state, notice);
}

/// Call it in partition 0 once the new policy is enforced everywhere.
void retry_refused(const apply_step& step, const wire::Scope& scope,
                   applied& out) {
  // As `watched_tables`, a snapshot would report these twice.
  std::vector<table_id> borrowed;
  for (const auto* api : changes::config_apis())
    borrowed.append_range(api->job_tables());
  row_recorder rows{step.state, borrowed};
  for (const auto* api : changes::config_apis())
    api->retry_refused({step.time_ms, step.partition, step.index, rows}, scope);
  rows.emit_events(step, out);
}

applied revise(const apply_step& step, wire::Policy policy, bool removes) {
  auto& stamp = *policy.mutable_stamp();
  const auto key = scope_key(stamp.scope());
  const auto was = stamp_table::get(step.state, key);
  const bool existed = was && !was->is_removed();
  // Repeating a removal that is still pending must not fail.
  if (removes && !existed && !(was && was->is_pending()))
    return step.refuse(errc::not_found,
                       scope_in_words(stamp.scope()) + " has no policy");
  if (const auto count = step.state.get(verdict_table, policy_count_key);
      !removes && !existed && count
      && stamp.scope().api() != wire::Scope::CLUSTER
      && parse_count(*count) >= policy_domain::policies_max)
    return step.refuse(errc::out_of_range,
                       "a cluster can have at most 1000 policies");
  stamp.set_revision(std::max(step.time_ms, was ? was->revision() + 1 : 1));
  stamp.set_is_removed(removes);
  stamp.set_is_pending(is_distributed(stamp.scope()));
  store(step, policy);
  if (stamp.scope().api() != wire::Scope::CLUSTER && (existed || !removes))
    announce_revision(step, policy);
  auto out = step.done(0, existed);
  out.result.data = to_bytes(stamp);
  if (!stamp.is_pending())
    retry_refused(step, stamp.scope(), out);
  return out;
}

applied edit_webhook(const apply_step& step,
                     const wire::Change::WebhookEdit& edit) {
  auto all = changes::edited_webhooks(step.state, edit, step.time_ms);
  if (!all)
    return step.refuse(std::move(all.error()));
  wire::Policy record;
  *record.mutable_stamp()->mutable_scope() = cluster_scope();
  record.mutable_stamp()->set_author(edit.author());
  const bool is_last = all->all().empty();
  *record.mutable_webhooks() = std::move(*all);
  return revise(step, std::move(record), is_last);
}

applied take_copy(const apply_step& step, wire::Policy policy) {
  auto& stamp = *policy.mutable_stamp();
  const auto was = stamp_table::get(step.state, scope_key(stamp.scope()));
  if (was && was->revision() >= stamp.revision())
    return step.done(0, true);
  // Partition 0 gets a copy if a recovery has left it behind the others.
  stamp.set_is_pending(step.partition == partition_id{0});
  store(step, policy);
  return step.done(0, false);
}

applied finish_distribution(const apply_step& step, const wire::Stamp& done) {
  const auto key = scope_key(done.scope());
  auto stamp = stamp_table::get(step.state, key);
  auto out = step.done(0, stamp.has_value());
  if (stamp && stamp->is_pending() && stamp->revision() == done.revision()) {
    stamp->set_is_pending(false);
    stamp_table::put(step.state, key, *stamp);
    retry_refused(step, stamp->scope(), out);
  }
  return out;
}

applied keep_verdicts(const apply_step& step, wire::Verdicts verdicts) {
  using slot_table = table<verdict_table, wire::Verdicts>;
  const auto slot = "slot " + std::to_string(step.index.value % verdict_slots);
  if (const auto old = slot_table::get(step.state, slot))
    for (const auto& one : old->all())
      step.state.erase(verdict_table, verdict_key(one.digest()));
  for (auto& one : *verdicts.mutable_all()) {
    step.state.put(verdict_table, verdict_key(one.digest()), one.problem());
    one.clear_problem();
  }
  slot_table::put(step.state, slot, verdicts);
  return step.done(0, false);
}

// -- queries ------------------------------------------------------------------

/// Every config is new compared with this.
class empty_state final : public state_reader {
public:
  std::optional<std::string> get(table_id /*table*/,
                                 std::string_view /*key*/) const override {
    return std::nullopt;
  }
  void scan(table_id /*table*/, std::string_view /*from*/,
            const visitor& /*visit*/) const override {}
};

/// A position is the number of a range, as one byte, and a key in that range.
void read_existing(const state_reader& state, const wire::Read::Existing& query,
                   wire::Found& output) {
  const auto& policy = query.policy();
  auto& report = *output.mutable_report();
  std::set<std::string> patterns;
  std::set<std::string> notes;
  std::size_t rows = 0;
  std::size_t bytes = 0;
  const empty_state nothing;
  const auto receive = [&](const wire::Policy&, served_config config) {
    add_matching_patterns(policy, config, patterns);
    report.set_configs(report.configs() + !is_exempt(policy, config));
    if (auto document = judge_config(policy, std::move(config))) {
      bytes += document->ByteSizeLong();
      *output.add_documents() = std::move(*document);
    }
  };
  const changes::inspection versions{
      nothing, state, [&policy](const wire::Scope&) { return &policy; },
      receive};
  const auto& api = changes::api_of(policy.stamp().scope().api());
  const auto ranges = api.ranges_of(policy.stamp().scope());
  const auto& from = query.from();
  const std::size_t first =
      from.empty() ? 0 : static_cast<unsigned char>(from[0]);
  for (auto at = first; at < ranges.size() && output.next().empty(); ++at) {
    const auto& range = ranges[at];
    const auto start = at == first && !from.empty() ? from.substr(1) : "";
    state.scan(range.table, std::max(start, range.prefix),
               [&](std::string_view key, std::string_view value) {
                 if (!key.starts_with(range.prefix))
                   return false;
                 if (rows++ == page_rows_max || bytes >= page_bytes_max) {
                   output.set_next(static_cast<char>(at) + std::string(key));
                   return false;
                 }
                 bytes += value.size();
                 api.inspect(versions, range.table, key);
                 notes.insert(api.gap_in(versions, range.table, key));
                 return true;
               });
  }
  notes.erase("");
  report.mutable_notes()->Add(notes.begin(), notes.end());
  report.mutable_matched_patterns()->Add(patterns.begin(), patterns.end());
  if (!from.empty())
    return;
  if (const auto& role = policy.approval().role();
      role.starts_with("conflux/") || role.starts_with("apollo/"))
    report.add_notes("the administrators of a tenant or an application can "
                     "grant the role "
                     + role + ", and so choose their own approvers");
  const auto held = held_table::read(state, scope_key(policy.stamp().scope()),
                                     {}, held_rows_max);
  for (const auto& [key, row] : held.rows)
    *report.add_held() = row.finding();
}

void read_stamps(const state_reader& state, wire::Found& output) {
  for (auto& stamp : all_stamps(state))
    *output.add_stamps() = std::move(stamp);
  for (std::string from;;) {
    const auto first = held_table::read(state, {}, from, 1);
    if (first.rows.empty())
      return;
    const auto& scope = first.rows.front().second.scope();
    *output.add_held_in() = scope;
    // This sorts after all rows of the scope.
    from = scope_key(scope);
    ++from.back();
  }
}

void read_policy(const state_reader& state, const wire::Scope& scope,
                 wire::Found& output) {
  const auto key = scope_key(scope);
  if (auto stamp = stamp_table::get(state, key)) {
    auto& policy = *output.mutable_policy();
    policy = policy_table::get(state, key).value_or(wire::Policy{});
    *policy.mutable_stamp() = std::move(*stamp);
  }
}

result<void> check_stamp(const wire::Stamp& stamp) {
  if (stamp.author().size() > author_bytes_max)
    return fail(errc::invalid_argument, "the author's name is too long");
  return stamp.scope().api() == wire::Scope::CLUSTER
             ? result<void>{}
             : check_scope(stamp.scope());
}

applied dispatch(const apply_step& step, const wire::Change& command) {
  if (command.has_verdicts())
    return keep_verdicts(step, command.verdicts());
  if (command.has_copy())
    return take_copy(step, command.copy());
  if (command.has_distributed())
    return finish_distribution(step, command.distributed());
  if (command.has_webhook())
    return edit_webhook(step, command.webhook());
  if (command.has_set())
    return revise(step, command.set(), false);
  wire::Policy removed;
  *removed.mutable_stamp() = command.remove();
  return revise(step, std::move(removed), true);
}

result<void> check_verdicts(const wire::Verdicts& verdicts) {
  const auto is_small = [](const wire::Verdict& one) {
    return one.digest().size() <= digest_bytes_max
           && one.problem().size() <= problem_bytes_max;
  };
  if (verdicts.all_size() > policy_domain::verdicts_max
      || !std::ranges::all_of(verdicts.all(), is_small))
    return fail(errc::invalid_argument, "the verdicts exceed their limits");
  return {};
}

} // namespace policy_rows
} // namespace

} // namespace muster::model::policies

namespace muster::model {

std::uint32_t
policy_domain::command_set_of(const pb::policies::Change& command) {
  return command.set().strict() || command.copy().strict() ? strict_command_set
                                                           : command_set;
}

result<void> policy_domain::check(const pb::policies::Change& command) {
  using namespace policies::policy_rows;
  if (command.has_set() || command.has_copy()) {
    const auto& policy = command.has_set() ? command.set() : command.copy();
    MUSTER_TRY(check_stamp(policy.stamp()));
    if (policy.stamp().scope().api() != pb::policies::Scope::CLUSTER)
      return policies::check_policy(policy);
    return command.has_copy() ? result<void>{} : missing("scope");
  }
  if (command.has_webhook())
    return changes::check_webhook_edit(command.webhook());
  if (command.has_remove())
    return check_stamp(command.remove());
  if (command.has_distributed())
    return check_stamp(command.distributed());
  return command.has_verdicts() ? check_verdicts(command.verdicts())
                                : missing("change type");
}

applied policy_domain::apply(const apply_step& step,
                             const pb::policies::Change& command) {
  return changes::with_outbox(step, [&command](const apply_step& recorded) {
    return policies::policy_rows::dispatch(recorded, command);
  });
}

void policy_domain::query(const state_reader& state,
                          const pb::policies::Read& request,
                          pb::policies::Found& output) {
  using namespace policies;
  if (request.has_stamps())
    policy_rows::read_stamps(state, output);
  else if (request.has_policy())
    policy_rows::read_policy(state, request.policy(), output);
  else if (request.has_existing())
    policy_rows::read_existing(state, request.existing(), output);
  else if (request.has_preview())
    for (auto& document : changes::api_of(request.preview().api())
                              .preview(state, request.preview()))
      *output.add_documents() = std::move(document);
  else if (auto stamp = stamp_table::get(state, scope_key(request.stamp())))
    *output.add_stamps() = std::move(*stamp);
}

} // namespace muster::model
