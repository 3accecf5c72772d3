#pragma once

#include <memory>
#include <string>

#include <prometheus/collectable.h>

#include "actors/node/settings/settings.hpp"

namespace muster {

/// The process records spans for as long as the result lives, which has to be
/// longer than any thread that makes them. Null: traces are off. What is wrong
/// with their settings is logged, and keeps no node from starting. `host` is
/// this node's, as members know it; empty for one that stands alone.
std::shared_ptr<prometheus::Collectable> start_tracing(const settings& s,
                                                       const std::string& host);

/// What `start_tracing` would log.
std::vector<std::string> tracing_warnings(const settings& s);

} // namespace muster
