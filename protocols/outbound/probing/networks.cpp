#include "protocols/outbound/probing/networks.hpp"

#include <algorithm>
#include <optional>
#include <string>

#include "actors/core/base/ip_address.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::probing {

namespace {

using address = std::array<std::uint8_t, 16>;

constexpr address ipv4_front{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF};
constexpr unsigned ipv4_front_bits = 96;
constexpr unsigned all_bits = 128;
constexpr std::string_view loopback_ranges = "127.0.0.0/8, ::1";

std::optional<address> address_of(std::string_view text) {
  if (text.contains('\0'))
    return std::nullopt;
  return ip_address::parse(text.contains(':') ? text.substr(0, text.find('%'))
                                              : text)
      .transform(&ip_address::as_ipv6);
}

bool same_front(const address& a, const address& b, unsigned bits) {
  const auto whole = bits / 8;
  return std::equal(a.begin(), a.begin() + whole, b.begin())
         && (bits % 8 == 0 || (a[whole] ^ b[whole]) >> (8 - bits % 8) == 0);
}

} // namespace

result<networks> networks::parse(std::string_view list) {
  networks out;
  while (!list.empty()) {
    const auto one = common::trim(take_until(list, ','));
    if (one.empty())
      continue;
    const auto slash = one.find('/');
    const auto first = address_of(one.substr(0, slash));
    const auto front = one.contains(':') ? 0 : ipv4_front_bits;
    const auto bits = slash == one.npos
                          ? std::optional(all_bits - front)
                          : parse_number<unsigned>(one.substr(slash + 1));
    if (!first || !bits || *bits > all_bits - front)
      return fail(
          errc::invalid_argument,
          std::string(one)
              + " is neither an IP address nor a network such as 10.0.0.0/8");
    out.ranges_.push_back({*first, front + *bits});
  }
  return out;
}

bool networks::contains(std::string_view ip) const {
  const auto asked = address_of(ip);
  if (!asked)
    return false;
  const bool v4 = same_front(*asked, ipv4_front, ipv4_front_bits);
  return std::ranges::any_of(ranges_, [&](const range& one) {
    return (!v4 || one.bits >= ipv4_front_bits)
           && same_front(*asked, one.first, one.bits);
  });
}

bool networks::is_loopback_only() const {
  static const auto loopback = *parse(loopback_ranges);
  return !empty() && std::ranges::all_of(ranges_, [](const range& one) {
    return std::ranges::any_of(loopback.ranges_, [&](const range& own) {
      return one.bits >= own.bits && same_front(one.first, own.first, own.bits);
    });
  });
}

bool is_address(std::string_view host) {
  return address_of(host).has_value();
}

bool may_be_checked(const networks& allowed, std::string_view ip) {
  static const auto refused =
      *networks::parse("169.254.0.0/16, fe80::/10, 0.0.0.0/8, ::, 224.0.0.0/4, "
                       "ff00::/8, 255.255.255.255");
  return allowed.empty() ? address_of(ip) && !refused.contains(ip)
                         : allowed.contains(ip);
}

bool is_loopback(std::string_view host) {
  static const auto loopback = *networks::parse(loopback_ranges);
  if (host.ends_with('.'))
    host.remove_suffix(1);
  return host == "localhost" || host.ends_with(".localhost")
         || loopback.contains(host);
}

} // namespace muster::probing
