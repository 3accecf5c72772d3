#pragma once

#include <cstddef>
#include <string>

#include "protocols/apis/bridge/api/inspection.hpp"

/// Lists, applies and discards the versions that were written on the side that
/// follows. An empty ID selects all of them.
namespace muster::bridge {

async<wire::Conflicts> list_conflicts(const supervisor& bridges,
                                      wire::Bridge bridge, std::string id);
/// These two return how many they have resolved.
async<std::size_t> apply_conflicts(const supervisor& bridges,
                                   wire::Bridge bridge, std::string id);
async<std::size_t> discard_conflicts(const supervisor& bridges,
                                     wire::Bridge bridge, std::string id);

} // namespace muster::bridge
