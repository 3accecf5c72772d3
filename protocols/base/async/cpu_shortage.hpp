#pragma once

namespace muster::common {

/// Returns whether some thread of this process was running, or waiting for a
/// processor, nearly all the time between the last two measurements. A CPU
/// limit, busy neighbors and too much work for one thread all have that effect.
///
/// Calls cause the measurements, a few times a second at most, so the first
/// call after a long gap returns false. So does every call if the kernel has no
/// scheduler statistics. Any thread may call it.
bool is_short_of_cpu();

} // namespace muster::common
