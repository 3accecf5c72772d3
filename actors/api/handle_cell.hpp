#pragma once

#include <utility>

#include "actors/core/base/atomic_ptr.hpp"

namespace muster::api {

/// The current actor of a place whose actor may be replaced by a supervisor.
/// Any thread; null while nobody serves the place.
template <class Handle>
class handle_cell {
public:
  Handle load() const {
    const address_lock lock(this);
    return handle_;
  }

  void store(Handle handle) {
    // The old handle is released after the lock.
    const address_lock lock(this);
    std::swap(handle_, handle);
  }

private:
  Handle handle_;
};

} // namespace muster::api
