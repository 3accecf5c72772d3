#pragma once

#include <memory>
#include <string>

#include <prometheus/collectable.h>

#include "actors/node/settings/settings.hpp"

namespace muster {

/// Records spans as long as the result lives, so it must outlive every thread
/// that creates them. Returns null if tracing is off. Invalid tracing settings
/// are logged and do not prevent startup. `host` is the name by which members
/// know this node, or empty for a standalone node.
std::shared_ptr<prometheus::Collectable> start_tracing(const settings& s,
                                                       const std::string& host);

/// Returns the warnings that `start_tracing` would log.
std::vector<std::string> tracing_warnings(const settings& s);

} // namespace muster
