#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "protocols/base/limits/limits.hpp"

namespace muster::common {

/// Keeps callers that are not authenticated yet from using up a listener's
/// budget for request bodies. Thread-safe.
///
/// One address may hold a quarter of the budget, and no body of such a caller
/// may grow once three quarters are in use. Small bodies, such as logins, get
/// half and seven eighths, so that they pass while large ones are refused.
class receive_shares {
public:
  static constexpr std::size_t small_bytes_max = std::size_t{16} << 10U;

  /// `budget` must outlive this. A share is never less than `body_bytes_max`.
  receive_shares(const permits& budget, std::size_t body_bytes_max)
      : budget_(budget), body_bytes_max_(body_bytes_max) {}

  /// The part of its address's share that one body holds. The reader of the
  /// body owns it and uses it on one thread.
  class claim {
  public:
    explicit claim(receive_shares& of) : of_(of) {}
    claim(const claim&) = delete;
    claim& operator=(const claim&) = delete;
    ~claim() { release(); }

    /// Call this before taking `added` bytes from the budget, which bring the
    /// body to `total`. Returns false if the share is used up.
    bool grow(std::string_view address, std::size_t added, std::size_t total);
    void release() noexcept;

  private:
    receive_shares& of_;
    std::string network_;
    std::size_t bytes_ = 0;
  };

private:
  const permits& budget_;
  const std::size_t body_bytes_max_;
  keyed_permits bytes_by_network_{0}; ///< each claim states its limit
};

} // namespace muster::common
