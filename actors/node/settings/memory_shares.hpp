#pragma once

#include <cstdint>

#include "actors/node/settings/settings.hpp"

namespace muster {

/// Lowers the sizes of caches, buffers and queues so that the node fits into
/// `limit` bytes. Never raises a value or changes one that the user has set.
/// The rules are listed in deploy/docs/reference/operations/limits.md.
void fit_to_memory(loaded_settings& loaded, std::uint64_t limit);

} // namespace muster
