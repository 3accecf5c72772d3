#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/apply_step.hpp"
#include "actors/core/model/draft_state.hpp"
#include "actors/core/model/policy/rules.hpp"

/// Enforces config policies on whatever a command writes. See README.md.
namespace muster::model::changes {

/// False only if no config that the command could change has a policy, or has
/// its changes announced.
bool needs_guard(const state_reader& state, const pb::Command& command);

/// Runs `change` on a draft, and keeps its writes only if every policy accepts
/// them. Otherwise the outcome has the reason `policy_violation`, or the reason
/// `validation_required` and `Documents` as its data. It announces the configs
/// that have changed.
applied apply_guarded(const apply_step& step,
                      const std::function<applied(const apply_step&)>& change);

/// A change request tries its own command with `is_given`.
enum class approval : std::uint8_t { is_checked, is_given };

/// What the policies require of the difference between the two states.
std::vector<pb::policies::Document>
documents_in(const state_reader& before, const draft_state& after,
             approval mode = approval::is_checked);

/// Returns the outcome with which `apply_guarded` would refuse the draft.
std::optional<applied> refusal_of(const apply_step& step,
                                  const draft_state& after, approval mode);

// The rest is for commands that must go on after a violation, such as those of
// jobs. A missing verdict is no violation: `apply_guarded` will ask for it.

std::optional<error> find_violation(const state_reader& before,
                                    const draft_state& after,
                                    approval mode = approval::is_checked);

/// Runs `change`. If it violates a policy, nothing is written.
std::optional<error>
attempt(const apply_step& step,
        const std::function<void(const apply_step&)>& change);

/// Records that the policy keeps something from clients, so that the status
/// shows it. Without a `violation`, it removes that record.
void set_held(state_writer& state, const pb::policies::Scope& scope,
              std::string_view path, const std::optional<error>& violation);

} // namespace muster::model::changes
