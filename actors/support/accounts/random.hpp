#pragma once

#include <span>

namespace muster::accounts {

/// Fills `out` with cryptographically secure random bytes, on any thread. Ends
/// the process if the system has none, because all security depends on them.
void fill_random(std::span<unsigned char> out);

} // namespace muster::accounts
