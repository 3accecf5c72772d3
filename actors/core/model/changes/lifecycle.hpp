#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/model/changes/tables.hpp"

/// The state machine of a change request, for all three APIs.
///
/// Invariants:
/// - A change leaves PENDING for APPROVED only with as many approvals as its
///   rule names, each from another account that has the role and is neither its
///   author nor an editor, or through `skip_approval`.
/// - It becomes EXECUTED only while its rule is still that of the policy, and
///   in the command that makes its write.
/// - Each step is stored together with its notices.
/// - An ended change never moves again.
namespace muster::model::changes {

using approval_rule = pb::policies::Policy::Approval;

/// One command. After an error, its writes must be discarded.
struct work {
  state_writer& state;
  std::uint64_t time_ms;
  partition_id partition;
  wire::Actor by = {};
};

/// Whether the policy requires approval or stages for the config.
bool needs_request(const pb::policies::Policy& policy,
                   const wire::Target& target);
bool needs_request(const state_reader& state, const wire::Target& target);
std::optional<approval_rule> rule_for(const state_reader& state,
                                      const wire::Target& target);

/// The open changes of a config, apart from proposals without a policy.
std::vector<wire::Change> open_changes(const state_reader& state,
                                       const wire::Target& target);

/// Stores `row`, which has its target, as a new PENDING change of `on.by`. Only
/// a Conflux proposal without a policy has no details.
result<void> open(const work& on, wire::Change& row,
                  const std::optional<wire::Details>& details,
                  const std::string& note);

result<void> require_status(const wire::Change& row,
                            wire::Change::Status status);
/// Fails with `aborted` if the policy now has other approvers or stages.
result<void> check_rule(const state_reader& state, const wire::Change& row);

/// Approves, rejects or cancels a PENDING change. After an approval, it stays
/// PENDING if it needs more.
result<void> decide(const work& on, wire::Change& row, wire::Change::Status to,
                    const std::string& comment);

/// Makes a PENDING change APPROVED. With a reason, this is an emergency.
void skip_approval(const work& on, wire::Change& row,
                   const std::string& emergency);

/// Ends an APPROVED change with the outcome of its write. The error `aborted`
/// makes it stale. Success makes the config's other open changes stale.
void finish(const work& on, wire::Change& row, const result<void>& written,
            const std::string& comment = {});

void move_to(const work& on, wire::Change& row, wire::Change::Status status,
             const std::string& comment);

/// A notice about the change, without an actor and a comment.
wire::Notice notice_of(const work& on, const wire::Change& row,
                       const std::string& event);

/// Makes those open changes of the scope stale whose rule has changed. The job
/// ends the running ones.
void end_outdated(const work& on, const pb::policies::Scope& scope);

} // namespace muster::model::changes
