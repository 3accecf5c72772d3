#include "actors/core/model/changes/domain.hpp"

#include <algorithm>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/utf8.hpp"
#include "actors/core/model/changes/actions.hpp"
#include "actors/core/model/changes/guard.hpp"
#include "actors/core/model/changes/lifecycle.hpp"
#include "actors/core/model/changes/limits.hpp"
#include "actors/core/model/changes/outbox.hpp"
#include "actors/core/model/changes/purge.hpp"
#include "actors/core/model/changes/requests.hpp"
#include "actors/core/model/changes/urgency.hpp"
#include "actors/core/model/check.hpp"
#include "actors/core/model/draft_state.hpp"
#include "actors/core/model/policy/rules.hpp"
#include "actors/core/model/rows.hpp"
#include "actors/core/rollout/plan.hpp"

namespace muster::model::changes {

namespace {
namespace change_rows {

/// The most rows that one list reads, including those that do not match.
constexpr std::size_t scanned_max = 10'000;
constexpr std::string_view outage_count_key = "outages";
constexpr std::string_view epoch_key = "epoch";

// -- checks -------------------------------------------------------------------

result<void> require(bool holds, const char* otherwise) {
  return holds ? result<void>{} : fail(errc::invalid_argument, otherwise);
}

result<void> check_step(const pb::rollouts::Step& step) {
  const auto is_whole = [](const pb::rollouts::Roster::Client& one) {
    return one.instances_size() == one.connections_size();
  };
  return require(pb::rollouts::Step::Kind_IsValid(step.kind())
                     && step.reason().size() <= comment_bytes_max
                     && std::ranges::all_of(step.roster().selected(), is_whole)
                     && std::ranges::all_of(step.roster().control(), is_whole),
                 "the step of the rollout is malformed");
}

result<void> check_request(const wire::Operation& command) {
  for (const auto* text :
       {&command.comment(), &command.emergency(), &command.by().name()})
    MUSTER_TRY(require(text->size() <= comment_bytes_max && is_utf8(*text),
                       "a note or a reason must be UTF-8 of at most 4096 "
                       "bytes"));
  if (!command.emergency().empty() && !command.by().is_administrator())
    return fail(errc::permission_denied,
                "only an administrator can declare an emergency");
  if (command.has_decision()) {
    const auto to = command.decision().to();
    return require(to == wire::Change::APPROVED
                       || (command.emergency().empty()
                           && (to == wire::Change::REJECTED
                               || to == wire::Change::CANCELED)),
                   "only an approval can be an emergency");
  }
  if (command.has_rollout()) {
    MUSTER_TRY(require(command.emergency().empty(),
                       "only an approval can be an emergency"));
    return check_step(command.rollout().step());
  }
  if (!command.has_request())
    return {};
  MUSTER_TRY(rollout::check_plan(command.plan()));
  pb::Command action;
  MUSTER_TRY(require(action.ParseFromString(command.request()),
                     "the requested command has a text that is not UTF-8"));
  return check_action(action);
}

// -- outages ------------------------------------------------------------------

std::string outage_key(const wire::Outage& outage) {
  return encode(outage.space(), outage.group(), outage.service());
}

void announce_outage(const apply_step& step, const wire::Outage& outage,
                     const char* type) {
  wire::Notice notice;
  notice.set_type(type);
  notice.set_time_ms(step.time_ms);
  *notice.mutable_scope() = policies::nacos_scope(outage.space());
  notice.set_subject(outage.group() + '/' + outage.service());
  announce(step.state, notice);
}

bool forget_outage(state_writer& state, const wire::Outage& outage) {
  if (!state.get(outage_table::id, outage_key(outage)))
    return false;
  outage_table::erase(state, outage_key(outage));
  add_to_count(state, singles_table, outage_count_key, -1);
  return true;
}

/// The rows keep a new leader from announcing an outage again.
void record_outages(const apply_step& step,
                    const wire::Operation::Outages& all) {
  for (const auto& outage : all.forgotten())
    forget_outage(step.state, outage);
  for (const auto& outage : all.ended())
    if (forget_outage(step.state, outage))
      announce_outage(step, outage, "service.recovered");
  for (auto outage : all.began()) {
    if (step.state.get(outage_table::id, outage_key(outage)))
      continue;
    announce_outage(step, outage, "service.unavailable");
    const auto count = step.state.get(singles_table, outage_count_key);
    if (count && parse_count(*count) >= outages_max)
      continue;
    outage.set_since_ms(step.time_ms);
    outage_table::put(step.state, outage_key(outage), outage);
    add_to_count(step.state, singles_table, outage_count_key, 1);
  }
}

applied find_epoch(const apply_step& step) {
  if (!step.state.get(epoch_table, epoch_key))
    step.state.put(epoch_table, epoch_key, encode(step.time_ms));
  return step.done(
      parse_count(step.state.get(epoch_table, epoch_key).value_or("")), false);
}

applied dispatch(const apply_step& step, const wire::Operation& command) {
  if (command.has_epoch())
    return find_epoch(step);
  if (command.has_purge())
    return purge(step, command.purge());
  if (!command.has_attempts() && !command.has_outages())
    return run_operation(step, command, nullptr);
  for (const auto& attempt : command.attempts().all())
    record_attempt(step.state, step.time_ms, attempt);
  record_outages(step, command.outages());
  return step.done(0, false);
}

// -- queries ------------------------------------------------------------------

void read_change(const state_reader& state, std::uint64_t id, bool with_parts,
                 wire::Found& output) {
  auto row = find_change(state, id);
  if (!row)
    return;
  *output.add_changes() = std::move(*row);
  if (auto details =
          with_parts ? details_table::get(state, change_key(id)) : std::nullopt)
    output.mutable_parts()->Swap(details->mutable_parts());
}

/// Adds the contents that an open change would write, for their warnings.
void read_for_review(const state_reader& state, const wire::Read& request,
                     wire::Found& output) {
  read_change(state, request.change(), request.with_parts(), output);
  if (output.changes().empty() || !request.with_parts()
      || !is_open(output.changes(0)))
    return;
  draft_state draft(state);
  const apply_step step{request.now_ms(), partition_id{request.partition()},
                        log_index{0}, draft};
  if (!rehearse_write(step, output.changes(0)))
    return;
  for (auto& document : documents_in(state, draft, approval::is_given))
    *output.add_documents() = std::move(document);
}

void list_changes(const state_reader& state, const wire::Read::List& query,
                  wire::Found& output) {
  const auto scope = policies::scope_key(query.scope());
  const auto limit = std::clamp(query.limit(), 1U, listed_max);
  std::size_t scanned = 0;
  const auto take = [&](std::string_view /*key*/, std::string_view raw) {
    auto row = change_table::parse(raw);
    const auto id = row.id();
    row.clear_plan();
    if (!query.has_scope() || target_key(row.target()).starts_with(scope))
      *output.add_changes() = std::move(row);
    if (++scanned < scanned_max && std::cmp_less(output.changes_size(), limit))
      return true;
    output.set_lowest_read(id);
    return false;
  };
  const auto from = change_key(query.id_max());
  if (query.with_ended())
    return state.scan(change_table::id, from, take);
  auto keys = values_below(state, change_index::id, encode("open"));
  std::ranges::sort(keys);
  for (const auto& key : keys)
    if (key >= from
        && !take(key, state.get(change_table::id, key).value_or("")))
      return;
}

void preview(const state_reader& state, const wire::Read& request,
             wire::Found& output) {
  draft_state draft(state);
  std::vector<pb::policies::Document> documents;
  const auto done =
      run_operation({request.now_ms(), partition_id{request.partition()},
                     log_index{0}, draft},
                    request.preview(), &documents)
          .result;
  output.set_refusal_code(static_cast<std::uint32_t>(done.code));
  output.set_refusal(done.message);
  for (auto& document : documents)
    *output.add_documents() = std::move(document);
  read_change(draft, done.id, request.with_parts(), output);
}

void read_rollouts(const state_reader& state, wire::Found& output) {
  auto page = change_table::read_by<running_index>(state, {}, {}, running_max);
  for (auto& [key, row] : page.rows) {
    if (!check_rule(state, row)
        || (row.progress().roll_call() != 0
            && !api_of(row.target()).overlay_of(state, row.target())))
      output.add_outdated(row.id());
    *output.add_changes() = std::move(row);
  }
}

void read_due(const state_reader& state, const wire::Read::Due& query,
              std::uint64_t now_ms, wire::Found& output) {
  for (const auto webhook : query.webhooks()) {
    auto queue = queue_table::get(state, encode(webhook));
    if (!queue)
      continue;
    // An urgent notice can be the last of `deliveries_max`. A failing target
    // is not worth that search in every round.
    const bool searches = query.limit() != 0 && queue->failure().empty();
    auto page = delivery_table::read_by<delivery_index>(
        state, encode("notice", webhook), {},
        searches ? queue->pending()
                 : std::min<std::uint64_t>(query.limit(), queue->pending()));
    if (page.rows.size() > query.limit()) {
      put_urgent_first(page.rows, now_ms, [](const auto& entry) -> const auto& {
        return entry.second;
      });
      page.rows.resize(query.limit());
    }
    for (auto& [key, row] : page.rows)
      *output.add_deliveries() = std::move(row);
    *output.add_queues() = std::move(*queue);
  }
}

} // namespace change_rows
} // namespace

} // namespace muster::model::changes

namespace muster::model {

std::uint32_t
change_domain::command_set_of(const pb::changes::Operation& command) {
  if (command.has_purge())
    return purge_command_set;
  const auto& step = command.rollout().step();
  const bool is_new = !step.listed().empty() || step.ignores_zones()
                      || step.resumes_itself() || step.repeats_stage()
                      || step.kind() == pb::rollouts::Step::PROMOTE;
  return is_new ? readers_command_set : command_set;
}

result<void> change_domain::check(const pb::changes::Operation& command) {
  using namespace changes;
  if (command.what_case() == wire::Operation::WHAT_NOT_SET)
    return missing("operation");
  const auto& outages = command.outages();
  MUSTER_TRY(change_rows::require(
      command.attempts().all_size() + outages.began_size()
              + outages.ended_size() + outages.forgotten_size()
          <= batch_max,
      "the command has too many entries"));
  return change_rows::check_request(command);
}

applied change_domain::apply(const apply_step& step,
                             const pb::changes::Operation& command) {
  return changes::with_outbox(step, [&command](const apply_step& recorded) {
    return changes::change_rows::dispatch(recorded, command);
  });
}

void change_domain::query(const state_reader& state,
                          const pb::changes::Read& request,
                          pb::changes::Found& output) {
  using namespace changes;
  if (request.has_change())
    change_rows::read_for_review(state, request, output);
  else if (request.has_list())
    change_rows::list_changes(state, request.list(), output);
  else if (request.has_preview())
    change_rows::preview(state, request, output);
  else if (request.has_due())
    change_rows::read_due(state, request.due(), request.now_ms(), output);
  else if (request.has_rollouts())
    change_rows::read_rollouts(state, output);
  else if (request.has_roster())
    *output.mutable_roster() =
        roster_table::get(state, change_key(request.roster()))
            .value_or(pb::rollouts::Roster{});
  else if (request.has_outages())
    for (auto page = outage_table::read(state, {}, {}, outages_max);
         auto& [key, row] : page.rows)
      *output.add_outages() = std::move(row);
}

} // namespace muster::model
