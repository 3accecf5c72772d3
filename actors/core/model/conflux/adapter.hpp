#pragma once

#include <optional>

#include "actors/core/model/changes/config_api.hpp"
#include "muster/conflux.pb.h"

namespace muster::model::releases {

/// Describes Conflux's configs to policies and change requests.
const changes::config_api& adapter();

pb::changes::Target target_of(const pb::conflux::Name& name);
pb::conflux::Name name_of_target(const pb::changes::Target& target);

/// The config need not be stored, but its versions must.
changes::served_parts served_by(const state_reader& state,
                                const pb::conflux::Config& config);
/// Returns the action that gives a config its present rules again.
pb::Command rules_action(const pb::conflux::Config& config);

/// The candidate of a staged rollout, while it applies.
std::optional<changes::Overlay> overlay_of(const state_reader& state,
                                           const pb::conflux::Config& config);
/// For a config that is being deleted.
void erase_overlay(state_writer& state, const pb::conflux::Name& name);

} // namespace muster::model::releases
