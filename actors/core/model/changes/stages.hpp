#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "actors/core/model/changes/lifecycle.hpp"
#include "actors/core/model/changes/served.hpp"

/// The part of a change's life between its approval and its write.
namespace muster::model::changes {

/// Identifies a rollout in its selection, and in the members' tables of
/// readers.
std::uint64_t seed_of(const wire::Change& row, partition_id partition);

/// Gives a new change the stages that it asks for and that its policy requires.
result<void> plan_stages(wire::Change& row, const part_list& parts,
                         const std::optional<pb::rollouts::Plan>& requested);

std::optional<wire::Change> running_change(const state_reader& state,
                                           const wire::Target& target);
/// Fails if another change of the config is running.
result<void> require_turn(const work& on, const wire::Change& row);

/// Starts the rollout of an APPROVED change. The job makes its first step.
result<void> begin_stages(const work& on, wire::Change& row);

/// Stores the step, without any effect on clients. It does not end the change.
result<void> record_step(const work& on, wire::Change& row,
                         const pb::rollouts::Step& step);

/// Ends a running change without its write. The caller removes the overlay.
void end_stages(const work& on, wire::Change& row,
                pb::rollouts::Step::Kind kind, const std::string& reason);

} // namespace muster::model::changes
