#pragma once

#include "actors/node/settings/settings.hpp"

namespace muster {

/// Fits the settings and the allocator to the memory limit, and logs the CPUs
/// and memory that were found. Call it once, before the node starts.
void fit_resources(loaded_settings& loaded);

} // namespace muster
