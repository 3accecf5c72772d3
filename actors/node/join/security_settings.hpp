#pragma once

#include "actors/node/settings/settings.hpp"
#include "muster/peer.pb.h"

namespace muster {

/// Describes this node's access control to the other members, which refuse a
/// node that would open their cluster. It contains no secrets.
pb::SecuritySettings security_settings_of(const settings& s);

} // namespace muster
