#pragma once

#include <optional>
#include <vector>

#include "actors/core/model/apply_step.hpp"
#include "actors/core/model/changes/config_api.hpp"
#include "actors/core/model/draft_state.hpp"

/// What the policy guard asks about the writes of any command.
namespace muster::model::changes {

/// Returns a document with a problem, if the draft changes a config that needs
/// approval without completing a change request for it.
std::optional<pb::policies::Document>
missing_approval(const state_reader& before, const draft_state& after,
                 const policy_lookup& find_policy);

/// The events `config.*` of a draft on top of `step.state`. Copies have none,
/// because their source announces them.
std::vector<wire::Notice> config_notices(const apply_step& step,
                                         const draft_state& after);

} // namespace muster::model::changes
