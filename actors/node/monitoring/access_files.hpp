#pragma once

#include <memory>

#include <prometheus/collectable.h>

#include "actors/node/settings/settings.hpp"

namespace muster {

/// Starts the access log, which is kept while what is returned lives; null if
/// it is off. Files that cannot be written are a warning.
std::shared_ptr<prometheus::Collectable> open_access_log(const settings& s);

} // namespace muster
