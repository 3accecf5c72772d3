#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <memory>
#include <utility>

#include "actors/core/base/atomic_ptr.hpp"

namespace muster::catalog {

/// Holds what a front end has computed from an immutable row, such as the
/// permissions of an ACL token. It goes away with the row. Any thread.
using derived_slot = atomic_ptr<std::shared_ptr<const void>>;

/// Limits how many rows hold such a value: the slot that was filled first is
/// emptied first. Shared by successive snapshots. Any thread.
class derived_cache {
public:
  static constexpr std::size_t slots_max = 8'192;

  /// `slot` shares the ownership of its row.
  void keep(const std::shared_ptr<derived_slot>& slot,
            std::shared_ptr<const void> value) {
    if (slot->exchange(std::move(value)))
      return;
    const auto oldest = filled_[next_++ % slots_max].exchange(slot).lock();
    if (oldest && oldest != slot)
      oldest->store(nullptr);
  }

private:
  std::array<atomic_ptr<std::weak_ptr<derived_slot>>, slots_max> filled_;
  std::atomic<std::size_t> next_{0};
};

} // namespace muster::catalog
