#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <memory>
#include <utility>

namespace muster {

/// Holds one of a fixed set of spin locks, chosen by an address. The guarded
/// object therefore needs no space for a lock. A thread holds at most one.
class address_lock {
public:
  explicit address_lock(const void* address) noexcept
      : locked_(flag_for(address)) {
    if (locked_.exchange(true, std::memory_order_acquire))
      wait();
  }
  address_lock(const address_lock&) = delete;
  address_lock& operator=(const address_lock&) = delete;
  ~address_lock() { locked_.store(false, std::memory_order_release); }

private:
  struct alignas(64) cache_line {
    std::atomic<bool> locked;
  };

  static std::atomic<bool>& flag_for(const void* address) noexcept {
    static constinit std::array<cache_line, 256> lines{};
    // Fibonacci hashing spreads objects that are allocated side by side.
    const std::uint64_t number = reinterpret_cast<std::uintptr_t>(address);
    return lines[number * 0x9e3779b97f4a7c15U >> 56U].locked;
  }

  void wait() noexcept;

  std::atomic<bool>& locked_;
};

/// A `std::shared_ptr` or `std::weak_ptr` that any thread may read and replace.
/// It stands in for `std::atomic` of them, whose `load` unlocks with a relaxed
/// operation in libstdc++ 12 and so races with `store` on ARM64.
/// A replaced value is destroyed after the lock is released.
template <class Pointer>
class atomic_ptr {
public:
  atomic_ptr() = default;
  atomic_ptr(Pointer value) noexcept : value_(std::move(value)) {}
  atomic_ptr(const atomic_ptr&) = delete;
  atomic_ptr& operator=(const atomic_ptr&) = delete;

  Pointer load() const noexcept {
    const address_lock lock(this);
    return value_;
  }

  Pointer exchange(Pointer value) noexcept {
    const address_lock lock(this);
    value_.swap(value);
    return value;
  }

  void store(Pointer value) noexcept { exchange(std::move(value)); }

  /// Stores `value` if the current value is `expected`. Otherwise it returns
  /// false and sets `expected` to the current value.
  bool compare_exchange(Pointer& expected, Pointer value) noexcept {
    Pointer outdated;
    const address_lock lock(this);
    if (value_ == expected) {
      value_.swap(value);
      return true;
    }
    outdated = std::exchange(expected, value_);
    return false;
  }

  atomic_ptr& operator=(Pointer value) noexcept {
    store(std::move(value));
    return *this;
  }

private:
  Pointer value_;
};

} // namespace muster
