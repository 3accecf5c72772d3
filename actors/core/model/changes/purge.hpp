#pragma once

#include <cstddef>

#include "actors/core/model/apply_step.hpp"
#include "actors/core/model/changes/tables.hpp"

/// Deletes changes that have ended, with the contents that they store.
namespace muster::model::changes {

/// The most changes that one command reads for that.
inline constexpr std::size_t purged_at_once_max = 1'000;

void erase_change(state_writer& state, const wire::Change& row);

applied purge(const apply_step& step, const wire::Operation::Purge& command);

} // namespace muster::model::changes
