#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace muster {

/// An IPv4 or IPv6 address. It is trivially copyable, so lists of addresses can
/// be stored as raw bytes.
struct ip_address {
  std::array<std::uint8_t, 16> bytes{}; ///< IPv4 uses the first four
  bool v6 = false;

  std::size_t size() const noexcept { return v6 ? 16 : 4; }
  auto operator<=>(const ip_address&) const = default;

  /// Returns nullopt unless the text is a numeric address.
  static std::optional<ip_address> parse(std::string_view text);
  /// Parses 8 or 32 hexadecimal digits, the form of an address in a name.
  static std::optional<ip_address> parse_hex(std::string_view text);
  /// Parses the labels of a name below in-addr.arpa or ip6.arpa.
  static std::optional<ip_address>
  parse_reverse(const std::vector<std::string_view>& labels);

  /// An IPv4 address is mapped into `::ffff:0:0/96`.
  std::array<std::uint8_t, 16> as_ipv6() const noexcept;
  std::string text() const;
  std::string hex() const;
};

} // namespace muster
