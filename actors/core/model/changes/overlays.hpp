#pragma once

#include <optional>
#include <string>

#include "actors/core/model/changes/served.hpp"

/// The candidates of staged rollouts.
namespace muster::model::changes {

/// Whether clients get another main content instead of an existing one. Only
/// such a change has stages.
bool replaces_content(const part_list& parts);

// An API whose configs are in partition 0 can store its overlays with these.
// `base` identifies the main version, and is absent if the config is.

/// Returns the overlay only while it applies.
std::optional<Overlay> stored_overlay(const state_reader& state,
                                      const std::string& key,
                                      const std::string& base);
/// Replaces or removes it, and returns whether clients can notice that.
bool store_overlay(state_writer& state, const std::string& key,
                   const std::optional<std::string>& base,
                   std::optional<Overlay> overlay);

} // namespace muster::model::changes
