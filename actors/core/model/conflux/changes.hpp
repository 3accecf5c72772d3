#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "actors/core/model/apply_step.hpp"
#include "actors/core/model/conflux/tables.hpp"

/// The write operations of Conflux, the config release API. For this folder.
namespace muster::model::releases {

/// A change in progress. `state` is a draft that is discarded if the change is
/// rejected, so a step may write before all checks are done.
struct work {
  state_writer& state;
  std::uint64_t time_ms;
  std::uint64_t index;
  const std::string& actor;
  cx::Changed out = {};

  /// Returns an ID above all earlier ones of this kind, and at least `floor`.
  std::uint64_t allocate_id(std::string_view kind, std::uint64_t floor = 1);
};

// -- configs.cpp

/// Fails with `permission_denied` if the tenant is suspended. An unknown tenant
/// has no quotas.
result<cx::Tenant> active_tenant(const work& on, const std::string& name);

result<void> create(work& on, const cx::Change::Create& change);
result<void> add_version(work& on, const cx::Change::AddVersion& change);
result<void> act(work& on, const cx::Change::Act& change);
result<void> configure(work& on, const cx::Change::Configure& change);
result<void> remove(work& on, std::uint64_t id);
result<void> promote(work& on, std::uint64_t id);
result<void> prune(work& on, std::uint64_t id);
/// Tells the watchers and the Nacos copy that clients can get another version,
/// although the rules are the same.
void announce_again(work& on, const cx::Name& name);
/// Changes nothing if it fails.
result<void> execute(work& on, const cx::Proposal& approved);

// -- domain.cpp

/// Has the tenant's configs copied again whose Nacos copy a policy has refused.
void mirror_refused_again(work& on, const std::string& tenant);

// -- proposals.cpp

/// Whether the config's settings or its tenant's policy require a proposal.
bool needs_approval(const state_reader& state, const cx::Config& config);
/// `planned` is the config as the plan would leave it.
result<void> propose(work& on, const cx::Config& config,
                     const cx::Config& planned, const cx::Plan& plan);
/// Queues the proposal's new status for the webhooks of its tenant.
void notify_tenant(state_writer& state, std::uint64_t time_ms,
                   const pb::changes::Change& proposal);
result<void> decide(work& on, const cx::Change::Decide& change);
/// Ends the proposals of a deleted config.
void end_proposals(work& on, std::uint64_t config);
std::vector<cx::Proposal> open_proposals(const state_reader& state,
                                         std::uint64_t config);
result<void> add_webhook(work& on, cx::Webhook hook);
result<void> remove_webhook(work& on, std::uint64_t id);

// -- tenant_removal.cpp

/// Also deletes the tenant's webhooks. The caller must then remove its roles
/// and purge its changes, or a later tenant of that name would get them.
result<void> remove_tenant(work& on, const std::string& name);
result<void> remove_application(work& on,
                                const cx::Change::RemoveApplication& change);

// -- plans.cpp

/// Applies the plan to the rules and the promotion. The plan's versions must
/// have their IDs. Returns the version that it releases, or else the default
/// version, or else 0.
std::uint64_t follow(const cx::Plan& plan, std::uint64_t time_ms,
                     cx::Config& config);
/// Promotes the waiting canary to the default and removes its rules.
void make_canary_default(cx::Config& config);
std::vector<std::uint64_t> versions_in(const cx::Plan& plan);

/// Calls `visit` with each version, newest first, and the reason for keeping it
/// (empty if there is none). Stops when `visit` returns false.
void judge_versions(
    const state_reader& state, const cx::Config& config, std::uint64_t now_ms,
    const std::function<bool(const cx::Version&, std::string_view)>& visit);

} // namespace muster::model::releases
