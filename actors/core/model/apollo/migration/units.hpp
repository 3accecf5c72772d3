#pragma once

#include <cstdint>
#include <string>

#include "actors/core/model/apollo/migration/checks.hpp"
#include "actors/core/model/apollo/work.hpp"
#include "actors/core/model/orphan_kind.hpp"

/// Compares and stores the units of a migration from an Apollo server. A unit
/// is one application, cluster, namespace or similar object. All units must
/// have passed `check_unit`.
namespace muster::model::apollo::migration {

/// Digests of the relevant fields at the source and in Muster; 0 means absent.
/// Equal data has equal digests, except for namespaces.
std::uint64_t digest_there(const state_reader& state, const mg::Unit& unit);
std::uint64_t digest_here(const state_reader& state, const std::string& env,
                          const mg::Unit& unit);

/// Whether the unit is a namespace that exists and has never been edited.
bool is_blank(const state_reader& state, const std::string& env,
              const mg::Unit& unit);

/// For a role, checks that Muster knows the role and its user.
result<void> check_known(const state_reader& state, const mg::Unit& unit);
/// For a consumer, lists the roles that are unknown or whose target is missing.
std::string roles_left_out(const state_reader& state, const mg::Unit& unit);
/// Checks that nothing else uses the unit's name.
result<void> check_room(const state_reader& state, const std::string& env,
                        const mg::Unit& unit);
/// Checks that the unit's parents exist.
result<void> check_owners(const state_reader& state, const std::string& env,
                          const mg::Unit& unit);

/// Stores any unit but a namespace. An existing row keeps its ID and spelling.
void store(work& on, const std::string& env, const mg::Unit& unit);

/// Returns `place` with its environment set to `env`.
ap::Place within(const std::string& env, ap::Place place);

/// The marks of migrated units that were deleted in Muster.
extern const orphan_kind marks_without_object;

} // namespace muster::model::apollo::migration
