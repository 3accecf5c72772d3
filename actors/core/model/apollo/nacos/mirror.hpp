#pragma once

#include "actors/core/model/apollo/nacos/domain.hpp"
#include "actors/core/model/apollo/work.hpp"
#include "actors/core/model/orphan_kind.hpp"

/// Copies Apollo releases to read-only Nacos configs. Client notifications
/// drive this, so every change that affects a copy must call `announce`.
namespace muster::model::apollo {

/// Call this after changing an application's access keys in an environment,
/// because they decide whether its releases are mirrored.
void announce_keys(work& on, const ap::Place& of);

nx::Owed pending_for_mirror(const state_reader& state, const nx::Rules& rules);

void adopt_rules(work& on, const nx::Rules& rules);
/// Starts over if releases are copied to this Nacos namespace.
void copy_again(work& on, const std::string& space);
/// Creates the Nacos namespace. Returns false if it exists and has another
/// owner.
bool claim_space(work& on, const apply_step& step,
                 const nx::Change::Claim& claim);
void pass_notices(work& on, const nx::Passed& passed);

applied show_config(const apply_step& step, const nx::Shown& shown);

/// The notices of deleted namespaces, once their copies are deleted too.
extern const orphan_kind notices_without_namespace;

} // namespace muster::model::apollo
