#pragma once

#include "actors/core/model/apollo/nacos/domain.hpp"
#include "actors/core/model/apollo/work.hpp"

/// Released namespaces as configs of Nacos. The mirror follows the notices: all
/// that changes what it shows has to announce that.
namespace muster::model::apollo {

/// For who changes the access keys of an application in an environment: they
/// decide whether its releases are shown.
void announce_keys(work& on, const ap::Place& of);

nx::Owed owed_to_mirror(const state_reader& state, const nx::Rules& rules);

void adopt_rules(work& on, const nx::Rules& rules);
/// Puts it into Nacos' list. False: it was there, and is somebody else's.
bool claim_space(work& on, const apply_step& step,
                 const nx::Change::Claim& claim);
void pass_notices(work& on, const nx::Passed& passed);

applied show_config(const apply_step& step, const nx::Shown& shown);

} // namespace muster::model::apollo
