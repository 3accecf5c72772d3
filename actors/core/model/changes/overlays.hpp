#pragma once

#include <optional>

#include "actors/core/model/apply_step.hpp"
#include "actors/core/model/changes/served.hpp"

namespace muster::pb::apollo {
class Namespace;
} // namespace muster::pb::apollo

/// How each API serves the candidate of a staged rollout. An overlay applies
/// only to the main version on which it began, so a write that a policy does
/// not stop, such as an import, reaches all clients at once.
namespace muster::model::changes {

using pb::rollouts::Overlay;

/// Whether clients get another main content instead of an existing one. Only
/// such a change has stages.
bool replaces_content(const part_list& parts);

/// Returns the main version of `after` as an overlay without a selection.
std::optional<Overlay> candidate_in(const state_reader& after,
                                    const wire::Target& target);

/// These return the overlay only while it applies.
std::optional<Overlay> overlay_of(const state_reader& state,
                                  const wire::Target& target);
std::optional<Overlay> overlay_of(const state_reader& state,
                                  const pb::apollo::Namespace& main);
std::optional<Overlay> overlay_of(const state_reader& state,
                                  const pb::conflux::Config& config);

/// Replaces or removes the overlay, and tells all clients to look again. `out`
/// gets the events.
void serve_overlay(const apply_step& step, const wire::Target& target,
                   std::optional<Overlay> overlay, applied& out);

/// For a Conflux config that is being deleted.
void erase_overlay(state_writer& state, const pb::conflux::Name& name);

} // namespace muster::model::changes
