#include <algorithm>
#include <utility>

#include "actors/core/base/error_reason.hpp"
#include "actors/core/model/conflux/changes.hpp"
#include "actors/core/model/conflux/domain.hpp"
#include "actors/core/model/rows.hpp"

/// Proposals, and the webhooks that are notified of them.
namespace muster::model::releases {

namespace {

using cx::Proposal;
using std::to_string;
using limits = releases_domain;

/// More than one, so that old entries are removed faster than new ones arrive.
constexpr std::size_t forgotten_per_proposal = 4;

std::string event_of(const Proposal& row) {
  return "PROPOSAL_"
         + (row.status() == Proposal::PENDING
                ? "CREATED"
                : Proposal::Status_Name(row.status()));
}

std::vector<cx::Webhook> who_hears(const state_reader& state,
                                   const Proposal& row) {
  std::vector<cx::Webhook> out;
  const auto event = event_of(row);
  for (const auto& tenant : {std::string{}, row.name().tenant()}) {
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

std::vector<std::string> owed_to(const state_reader& state,
                                 std::uint64_t webhook) {
  return values_below(state, delivery_index::id, encode("webhook", webhook));
}

/// Stores the transition together with its webhook deliveries.
void move_to(work& on, Proposal& row, Proposal::Status status,
             const std::string& comment) {
  row.set_status(status);
  auto& step = *row.add_history();
  step.set_status(status);
  step.set_actor(on.actor);
  step.set_comment(comment);
  step.set_time_ms(on.time_ms);
  proposals::put(on.state, proposal_key(row.id()), row);
  for (const auto& hook : who_hears(on.state, row)) {
    cx::Delivery owed;
    owed.set_id(on.allocate_id("delivery"));
    owed.set_webhook(hook.id());
    owed.set_event_type(event_of(row));
    *owed.mutable_proposal() = row;
    owed.set_due_ms(on.time_ms);
    deliveries::put(on.state, encode(owed.id()), owed, std::nullopt);
  }
}

void forget_ended(work& on) {
  const auto oldest = proposals::read_by<proposal_index>(
      on.state, encode("ended"), {}, forgotten_per_proposal);
  for (const auto& [key, row] : oldest.rows)
    if (row.history().rbegin()->time_ms() + limits::ended_proposal_ms
        < on.time_ms)
      proposals::erase(on.state, key, row);
}

result<void> check_decision(const work& on, const Proposal& row,
                            Proposal::Status to) {
  const auto from =
      to == Proposal::EXECUTED ? Proposal::APPROVED : Proposal::PENDING;
  if (row.status() != from)
    return fail(errc::failed_precondition,
                "the proposal is " + Proposal::Status_Name(row.status())
                    + ", not " + Proposal::Status_Name(from));
  if (to == Proposal::EXECUTED)
    return {};
  MUSTER_TRY(active_tenant(on, row.name().tenant()));
  if (on.actor.empty())
    return {};
  const bool is_proposer = on.actor == row.proposer();
  if (to == Proposal::APPROVED && is_proposer)
    return fail(
        errc::permission_denied,
        "a proposal must be approved by someone other than its proposer");
  if (to == Proposal::CANCELED && !is_proposer)
    return fail(errc::permission_denied,
                "only the proposer can cancel a proposal; reject it instead");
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

result<void> propose(work& on, const cx::Config& config, cx::Plan plan) {
  if (open_proposals(on.state, config.id()).size()
      >= limits::open_proposals_max)
    return fail(errc::resource_exhausted,
                "config " + to_string(config.id()) + " has "
                    + to_string(limits::open_proposals_max)
                    + " open proposals, which is the limit",
                error_reason::tenant_quota);
  forget_ended(on);
  auto& row = *on.out.mutable_proposal();
  row.set_id(on.allocate_id("proposal"));
  row.set_config(config.id());
  *row.mutable_name() = config.name();
  row.set_proposer(on.actor);
  row.set_created_ms(on.time_ms);
  *row.mutable_plan() = std::move(plan);
  row.set_base_revision(config.release_revision());
  row.set_webhook(config.approval().webhook());
  // A full webhook queue blocks only new proposals, so an open one can always
  // end.
  for (const auto& hook : who_hears(on.state, row))
    if (owed_to(on.state, hook.id()).size() >= limits::deliveries_max)
      return fail(errc::resource_exhausted,
                  "webhook " + to_string(hook.id()) + " already has "
                      + to_string(limits::deliveries_max)
                      + " pending deliveries; check that its URL is reachable");
  move_to(on, row, Proposal::PENDING, row.plan().comment());
  return {};
}

result<void> decide(work& on, const cx::Change::Decide& change) {
  auto row = proposals::get(on.state, proposal_key(change.proposal()));
  if (!row)
    return fail(errc::not_found,
                "there is no proposal " + to_string(change.proposal()));
  MUSTER_TRY(check_decision(on, *row, change.to()));
  const auto done =
      change.to() == Proposal::EXECUTED ? execute(on, *row) : result<void>{};
  if (done)
    move_to(on, *row, change.to(), change.comment());
  else
    move_to(on, *row, Proposal::FAILED, done.error().message);
  *on.out.mutable_proposal() = std::move(*row);
  return {};
}

void end_proposals(work& on, std::uint64_t config) {
  for (auto& row : open_proposals(on.state, config))
    move_to(on, row,
            row.status() == Proposal::PENDING ? Proposal::CANCELED
                                              : Proposal::FAILED,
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
  for (const auto& key : owed_to(on.state, id))
    deliveries::erase(on.state, key);
  webhooks::erase(on.state, encode(id), *hook);
  *on.out.mutable_webhook() = std::move(*hook);
  return {};
}

void delivered(work& on, const cx::Change::Delivered& change) {
  const auto key = encode(change.delivery());
  auto row = deliveries::get(on.state, key);
  if (!row)
    return;
  if (change.again_at_ms() == 0)
    return deliveries::erase(on.state, key, *row);
  row->set_tries(row->tries() + 1);
  row->set_due_ms(change.again_at_ms());
  deliveries::put(on.state, key, *row);
}

} // namespace muster::model::releases
