#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "actors/core/base/result.hpp"

namespace muster {

/// An immutable, thread-safe set of IP ranges. `::ffff:10.0.0.1` is treated as
/// `10.0.0.1`; no other IPv6 range contains IPv4 addresses.
class ip_ranges {
public:
  using address = std::array<std::uint8_t, 16>; ///< as IPv6
  static constexpr std::string_view loopback = "127.0.0.0/8, ::1";

  /// Parses a list like `10.0.0.0/8, ::1`; `invalid_argument` names bad items.
  static result<ip_ranges> parse(std::string_view list);
  /// Returns nullopt if `text` is not a numeric address.
  static std::optional<address> address_of(std::string_view text);

  bool empty() const noexcept { return ranges_.empty(); }
  /// Whether the set is non-empty and contains only loopback addresses.
  bool is_loopback_only() const;
  /// Returns false if `ip` is not a numeric address.
  bool contains(std::string_view ip) const;

private:
  struct range {
    address first{};
    unsigned bits = 0;
  };
  std::vector<range> ranges_;
};

} // namespace muster
