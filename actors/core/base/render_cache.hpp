#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

/// Responses that were made from an immutable snapshot, kept beside it.
namespace muster {

/// A few slots for what was rendered from the snapshot that owns this cache.
/// The snapshot never changes, so a rendering is valid as long as the snapshot
/// lives, and a new snapshot starts with none. The renderer decides what a slot
/// means: `protocols/base/async/render_slots.hpp` hands out the numbers.
///
/// All caches of the process share one byte budget. Above it, those that were
/// not read recently are emptied, but never the one that was just written.
///
/// Any thread may call any member. Two threads that miss at once both render,
/// and one of the equal results stays.
class render_cache {
public:
  static constexpr std::size_t slots = 4;
  static constexpr std::size_t default_budget = std::size_t{128} << 20U;
  using bytes = std::shared_ptr<const std::string>;

  struct usage {
    std::size_t bytes = 0;
    std::uint64_t evictions = 0;
  };
  static void set_budget(std::size_t bytes_max);
  static usage total_usage();

  render_cache() = default;
  render_cache(const render_cache&) = delete;
  render_cache& operator=(const render_cache&) = delete;
  ~render_cache() {
    if (block_.load(std::memory_order_acquire) != nullptr)
      clear();
  }

  /// Returns null if the slot is empty. `T` is the type that was kept there.
  template <class T = std::string>
  std::shared_ptr<const T> find(std::size_t slot) const noexcept {
    return std::static_pointer_cast<const T>(load(slot));
  }

  /// Keeps `value` and returns it.
  bytes keep(std::size_t slot, std::string value) const;
  /// Keeps any object. `size` estimates the memory that it holds.
  void keep(std::size_t slot, std::shared_ptr<const void> value,
            std::size_t size) const;

private:
  struct block;
  class budget;

  std::shared_ptr<const void> load(std::size_t slot) const noexcept;
  void clear() noexcept;

  /// Null while all slots are empty. It changes only under both the budget's
  /// mutex and this object's `address_lock`, and so do the slots.
  mutable std::atomic<block*> block_{nullptr};
};

} // namespace muster
