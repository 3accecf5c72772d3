#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "actors/core/model/apply_step.hpp"
#include "actors/core/model/changes/served.hpp"

/// The action of a change request is an ordinary command of the config's API,
/// which is stored until the change is approved. This is all that differs
/// between the APIs.
namespace muster::model::changes {

/// Fails unless the command is one that a change request can hold.
result<void> check_action(const pb::Command& action);

/// Returns the name of the Nacos gray version that it writes, if any.
std::string gray_of(const pb::Command& action);

/// Fixes what could otherwise change until the approval, and names the author.
/// `is_reviewed` is whether a policy requires approval.
pb::Command frozen(const state_reader& state, pb::Command action,
                   const std::string& author, const std::string& note,
                   bool is_reviewed);

/// Returns who has made the unreleased edits that an Apollo action releases.
std::set<std::string> editors_of(const state_reader& state,
                                 const pb::Command& action);

/// Returns the command that reverses `action`, which has not run yet.
std::optional<pb::Command> undo_of(const state_reader& state,
                                   const wire::Target& target,
                                   const pb::Command& action);

/// Returns the action that gives a Conflux config its present rules again.
pb::Command rules_action(const pb::conflux::Config& config);

/// Applies the action without the policy guard.
applied run_action(const apply_step& step, pb::Command action);

/// Makes the write of an open change as if it were approved, which only a draft
/// may keep. Returns false if it would fail.
bool rehearse_write(const apply_step& step, const wire::Change& row);

/// Returns the ID of the proposal that a Conflux action has become, or 0.
std::uint64_t proposal_in(const pb::Command& action, const outcome& done);
/// The action that executes an approved Conflux proposal.
pb::Command execution_action(std::uint64_t proposal, const std::string& actor);

} // namespace muster::model::changes
