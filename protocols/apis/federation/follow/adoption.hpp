#pragma once

#include <string>

#include "protocols/apis/federation/records.hpp"

namespace muster::federation {

/// Makes the namespaces that a peer claims read-only copies, except for those
/// with configs of another origin, and gives up empty copies that the peer no
/// longer exports. Returns the state afterwards.
async<wire::State> adopt_claims(const records& stored, const std::string& peer,
                                const wire::Welcome& from);

} // namespace muster::federation
