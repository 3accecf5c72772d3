#pragma once

#include <string>

#include "protocols/apis/federation/records.hpp"

namespace muster::federation {

/// Turns the namespaces that a linked datacenter exports into read-only copies,
/// unless they have configs of another origin, and releases empty copies that
/// it no longer exports. Returns the new state.
async<wire::State> adopt_claims(const records& stored, const std::string& peer,
                                const wire::Welcome& from);

} // namespace muster::federation
