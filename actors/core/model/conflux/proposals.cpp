#include <algorithm>
#include <optional>
#include <utility>

#include "actors/core/base/error_reason.hpp"
#include "actors/core/model/changes/lifecycle.hpp"
#include "actors/core/model/changes/outbox.hpp"
#include "actors/core/model/changes/served.hpp"
#include "actors/core/model/changes/stages.hpp"
#include "actors/core/model/conflux/adapter.hpp"
#include "actors/core/model/conflux/changes.hpp"
#include "actors/core/model/conflux/domain.hpp"
#include "actors/core/model/rows.hpp"

/// Proposals, which are change requests with a plan, and the tenants' webhooks.
namespace muster::model::releases {

namespace {

using cx::Proposal;
using std::to_string;
using limits = releases_domain;

namespace shared = pb::changes;

std::string event_of(const shared::Change& row) {
  return "PROPOSAL_"
         + (row.status() == shared::Change::PENDING
                ? "CREATED"
                : shared::Change::Status_Name(row.status()));
}

std::vector<cx::Webhook> who_hears(const state_reader& state,
                                   const shared::Change& row) {
  std::vector<cx::Webhook> out;
  const auto event = event_of(row);
  for (const auto& tenant : {std::string{}, row.target().space()}) {
    auto page = webhooks::read_by<webhooks_by_tenant>(state, encode(tenant), {},
                                                      limits::webhooks_max);
    for (auto& [_, hook] : page.rows) {
      const auto& types = hook.event_types();
      if ((row.webhook() == 0 || row.webhook() == hook.id())
          && (types.empty()
              || std::find(types.begin(), types.end(), event) != types.end()))
        out.push_back(std::move(hook));
    }
  }
  return out;
}

Proposal as_proposal(const shared::Change& row) {
  return proposals::parse(to_bytes(row));
}

changes::work shared_work(const work& on, const std::string& role = {}) {
  changes::work out{on.state, on.time_ms, home};
  out.by.set_name(on.actor);
  out.by.set_role(role);
  return out;
}

/// What reviewers see, and the rules to which a revert returns.
shared::Details details_of(const state_reader& state, const cx::Config& config,
                           const cx::Config& planned) {
  shared::Details out;
  *out.mutable_parts() =
      changes::differences(served_by(state, config), served_by(state, planned));
  out.set_undo(to_bytes(rules_action(config)));
  return out;
}

/// A full queue blocks only new proposals, so that an open one can always end.
result<void> check_queues(const state_reader& state,
                          const shared::Change& row) {
  for (const auto& hook : who_hears(state, row))
    if (changes::deliveries_to(state, hook.id()).size()
        >= limits::deliveries_max)
      return fail(errc::resource_exhausted,
                  "webhook " + to_string(hook.id()) + " already has "
                      + to_string(limits::deliveries_max)
                      + " pending deliveries; check that its URL is reachable");
  return {};
}

/// A proposal that only stages require needs nobody's approval.
result<void> add_stages(const work& on, const cx::Config& config,
                        const cx::Plan& plan, const shared::Details& details,
                        shared::Change& row) {
  if (row.has_minimum() && plan.publish().make_default_after_mins() != 0)
    return fail(errc::failed_precondition,
                "the policy requires stages, which a timed promotion would "
                "skip; publish the version as the default instead",
                error_reason::policy_violation);
  MUSTER_TRY(changes::plan_stages(row, details.parts(), std::nullopt));
  changes::change_table::put(on.state, changes::change_key(row.id()), row);
  if (!row.has_rule() && !config.approval().is_required())
    changes::skip_approval(shared_work(on), row, {});
  return {};
}

result<void> run_approved(work& on, shared::Change& row,
                          const std::string& comment) {
  MUSTER_TRY(changes::require_status(row, shared::Change::APPROVED));
  if (changes::is_running(row))
    return fail(errc::failed_precondition,
                "the proposal is being rolled out in stages");
  auto done = changes::check_rule(on.state, row);
  if (done && row.has_details())
    done = changes::require_turn(shared_work(on), row);
  const bool has_stages = row.has_rollout() && !row.has_progress();
  if (done)
    done = has_stages ? changes::begin_stages(shared_work(on), row)
                      : execute(on, as_proposal(row));
  if (!done || !has_stages)
    changes::finish(shared_work(on), row, done, comment);
  return {};
}

} // namespace

std::vector<Proposal> open_proposals(const state_reader& state,
                                     std::uint64_t config) {
  auto page = proposals::read_by<proposal_index>(
      state, encode("open", config), {}, limits::open_proposals_max);
  std::vector<Proposal> out;
  out.reserve(page.rows.size());
  for (auto& [_, row] : page.rows)
    out.push_back(std::move(row));
  return out;
}

bool needs_approval(const state_reader& state, const cx::Config& config) {
  return config.approval().is_required()
         || changes::needs_request(state, target_of(config.name()));
}

result<void> propose(work& on, const cx::Config& config,
                     const cx::Config& planned, const cx::Plan& plan) {
  if (open_proposals(on.state, config.id()).size()
      >= limits::open_proposals_max)
    return fail(errc::resource_exhausted,
                "config " + to_string(config.id()) + " has "
                    + to_string(limits::open_proposals_max)
                    + " open proposals, which is the limit",
                error_reason::tenant_quota);
  shared::Change row;
  row.set_config(config.id());
  *row.mutable_target() = target_of(config.name());
  row.set_plan(to_bytes(plan));
  row.set_base_revision(config.release_revision());
  row.set_webhook(config.approval().webhook());
  // Without a policy, members of an older version must store the same rows.
  std::optional<shared::Details> details;
  if (changes::needs_request(on.state, row.target()))
    details = details_of(on.state, config, planned);
  else
    MUSTER_TRY(check_queues(on.state, row));
  MUSTER_TRY(changes::open(shared_work(on), row, details, plan.comment()));
  if (details)
    MUSTER_TRY(add_stages(on, config, plan, *details, row));
  *on.out.mutable_proposal() = as_proposal(row);
  return {};
}

void notify_tenant(state_writer& state, std::uint64_t time_ms,
                   const shared::Change& proposal) {
  for (auto& hook : who_hears(state, proposal)) {
    // A webhook never blocks a change that a policy requires.
    if (proposal.has_details())
      if (const auto queue = changes::deliveries_to(state, hook.id());
          queue.size() >= limits::deliveries_max) {
        changes::delivery_table::erase(state, queue.front());
        hook.set_dropped(hook.dropped() + 1);
        webhooks::put(state, encode(hook.id()), hook);
      }
    shared::Delivery delivery;
    delivery.set_webhook(hook.id());
    delivery.set_event_type(event_of(proposal));
    *delivery.mutable_proposal() = proposal;
    changes::enqueue(state, time_ms, std::move(delivery));
  }
}

result<void> decide(work& on, const cx::Change::Decide& change) {
  auto row = changes::find_change(on.state, change.proposal());
  if (!row || row->plan().empty())
    return fail(errc::not_found,
                "there is no proposal " + to_string(change.proposal()));
  if (change.to() == Proposal::EXECUTED) {
    MUSTER_TRY(run_approved(on, *row, change.comment()));
  } else {
    MUSTER_TRY(changes::require_status(*row, shared::Change::PENDING));
    MUSTER_TRY(active_tenant(on, row->target().space()));
    MUSTER_TRY(changes::decide(shared_work(on, change.role()), *row,
                               static_cast<shared::Change::Status>(change.to()),
                               change.comment()));
  }
  *on.out.mutable_proposal() = as_proposal(*row);
  return {};
}

void end_proposals(work& on, std::uint64_t config) {
  auto open = changes::change_table::read_by<proposal_index>(
      on.state, encode("open", config), {}, limits::open_proposals_max);
  for (auto& [_, row] : open.rows)
    changes::move_to(shared_work(on), row,
                     row.status() == shared::Change::PENDING
                         ? shared::Change::CANCELED
                         : shared::Change::FAILED,
                     "the config was deleted");
}

result<void> add_webhook(work& on, cx::Webhook hook) {
  MUSTER_TRY(active_tenant(on, hook.tenant()));
  if (keys_below(on.state, webhooks_by_tenant::id, encode(hook.tenant())).size()
      >= limits::webhooks_max)
    return fail(errc::resource_exhausted,
                "a tenant has at most " + to_string(limits::webhooks_max)
                    + " webhooks",
                error_reason::tenant_quota);
  hook.set_id(on.allocate_id("webhook"));
  webhooks::put(on.state, encode(hook.id()), hook, std::nullopt);
  *on.out.mutable_webhook() = std::move(hook);
  return {};
}

result<void> remove_webhook(work& on, std::uint64_t id) {
  auto hook = webhooks::get(on.state, encode(id));
  if (!hook)
    return fail(errc::not_found, "there is no webhook " + to_string(id));
  changes::drop_deliveries(on.state, id);
  webhooks::erase(on.state, encode(id), *hook);
  *on.out.mutable_webhook() = std::move(*hook);
  return {};
}

} // namespace muster::model::releases
