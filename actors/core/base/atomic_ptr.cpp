#include "actors/core/base/atomic_ptr.hpp"

#include <atomic>

#include <sched.h>

namespace muster {

void address_lock::wait() noexcept {
  // The holder needs a few instructions, unless the kernel has preempted it.
  constexpr unsigned spins_before_yield = 200;
  unsigned spins = 0;
  while (locked_.load(std::memory_order_relaxed)
         || locked_.exchange(true, std::memory_order_acquire)) {
    if (++spins > spins_before_yield)
      ::sched_yield();
  }
}

} // namespace muster
