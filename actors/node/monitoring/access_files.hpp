#pragma once

#include <functional>
#include <memory>

#include <prometheus/collectable.h>

#include "actors/core/base/clock.hpp"
#include "actors/node/settings/settings.hpp"

namespace muster {

/// Starts the access log, which runs as long as the result lives. Returns null
/// if it is off. A file that cannot be written only causes a warning.
std::shared_ptr<prometheus::Collectable>
open_access_log(const settings& s, const clock& time,
                std::function<bool()> is_time_confirmed);

} // namespace muster
