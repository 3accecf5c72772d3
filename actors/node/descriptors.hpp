#pragma once

#include "actors/core/base/result.hpp"
#include "actors/node/settings/settings.hpp"

namespace muster {

/// Raises the file descriptor limit as far as allowed, reserves some for
/// storage, and lowers the connection limits in `s` to fit, with a logged
/// warning. Returns how many table files each database can keep open. Fails
/// with `resource_exhausted` if there are too few descriptors to run.
result<int> fit_descriptors(settings& s);

} // namespace muster
