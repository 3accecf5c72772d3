#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "actors/core/base/result.hpp"

namespace muster::probing {

/// An immutable, thread-safe set of IP ranges. `::ffff:10.0.0.1` is treated as
/// `10.0.0.1`; no other IPv6 range contains IPv4 addresses.
class networks {
public:
  /// Parses a list like `10.0.0.0/8, ::1`; `invalid_argument` names bad items.
  static result<networks> parse(std::string_view list);

  bool empty() const noexcept { return ranges_.empty(); }
  /// Whether the set is non-empty and contains only loopback addresses.
  bool is_loopback_only() const;
  /// Returns false if `ip` is not a numeric address.
  bool contains(std::string_view ip) const;

private:
  struct range {
    std::array<std::uint8_t, 16> first{}; ///< as IPv6
    unsigned bits = 0;
  };
  std::vector<range> ranges_;
};

/// Whether a check may connect to `ip`. If `allowed` is empty, all addresses
/// are allowed except link-local, unspecified, multicast and broadcast ones.
bool may_be_checked(const networks& allowed, std::string_view ip);

/// Whether `host` is a numeric address rather than a name.
bool is_address(std::string_view host);

/// Whether `host` is `localhost`, a subdomain of it, or a loopback address.
bool is_loopback(std::string_view host);

} // namespace muster::probing
