#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "actors/core/base/result.hpp"

namespace muster::probing {

/// Ranges of IP addresses. `::ffff:10.0.0.1` is `10.0.0.1`, and no other range
/// of IPv6 holds addresses of IPv4. Immutable, any thread.
class networks {
public:
  /// Such as `10.0.0.0/8, ::1`. `invalid_argument` names what is neither.
  static result<networks> parse(std::string_view list);

  bool empty() const noexcept { return ranges_.empty(); }
  /// There are some, and none reaches beyond this machine.
  bool is_loopback_only() const;
  /// False for what is no address in numbers.
  bool contains(std::string_view ip) const;

private:
  struct range {
    std::array<std::uint8_t, 16> first{}; ///< as IPv6
    unsigned bits = 0;
  };
  std::vector<range> ranges_;
};

/// Whether a check may connect there. If none are `allowed` by name, all are
/// but link-local, unspecified, multicast and broadcast addresses.
bool may_be_checked(const networks& allowed, std::string_view ip);

/// In numbers, and so no name.
bool is_address(std::string_view host);

/// `localhost`, a name below it, or a loopback address.
bool is_loopback(std::string_view host);

} // namespace muster::probing
