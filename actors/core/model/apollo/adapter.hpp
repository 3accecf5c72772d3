#pragma once

#include <optional>

#include "actors/core/model/changes/config_api.hpp"
#include "muster/apollo.pb.h"

namespace muster::model::apollo {

/// Describes Apollo's namespaces to policies and change requests.
const changes::config_api& adapter();

pb::apollo::Place place_of_target(const pb::changes::Target& target);

/// The candidate of a staged rollout, while it applies.
std::optional<changes::Overlay> overlay_of(const state_reader& state,
                                           const pb::apollo::Namespace& main);

} // namespace muster::model::apollo
