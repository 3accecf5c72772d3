#pragma once

#include <cstdint>
#include <string>

#include "actors/core/model/apollo/migration/checks.hpp"
#include "actors/core/model/apollo/work.hpp"

/// Units beside what the tables have in their places. All have passed
/// `check_unit`.
namespace muster::model::apollo::migration {

/// Digests of what matters; 0: there is nothing. Those of the two sides are
/// equal if the sides are, but for namespaces.
std::uint64_t digest_there(const state_reader& state, const mg::Unit& unit);
std::uint64_t digest_here(const state_reader& state, const std::string& env,
                          const mg::Unit& unit);

/// A namespace that is there, and in which nobody has done anything.
bool is_blank(const state_reader& state, const std::string& env,
              const mg::Unit& unit);

/// Of a role: whether Muster knows it and its user.
result<void> check_known(const state_reader& state, const mg::Unit& unit);
/// Of a consumer: which of its roles are unknown or for what is not there.
std::string roles_left_out(const state_reader& state, const mg::Unit& unit);
/// Whether nothing else has its name.
result<void> check_room(const state_reader& state, const std::string& env,
                        const mg::Unit& unit);
/// Whether what it belongs to is there.
result<void> check_owners(const state_reader& state, const std::string& env,
                          const mg::Unit& unit);

/// Any but a namespace. A row that is there keeps its id and its spelling.
void store(work& on, const std::string& env, const mg::Unit& unit);

/// In that environment.
ap::Place within(const std::string& env, ap::Place place);

} // namespace muster::model::apollo::migration
