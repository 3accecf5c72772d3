#include "actors/core/base/ip_ranges.hpp"

#include <algorithm>
#include <string>

#include "actors/core/base/ip_address.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"

namespace muster {

namespace {
namespace ranging {

using address = ip_ranges::address;

constexpr address ipv4_front{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF};
constexpr unsigned ipv4_front_bits = 96;
constexpr unsigned all_bits = 128;

bool same_front(const address& a, const address& b, unsigned bits) {
  const auto whole = bits / 8;
  return std::equal(a.begin(), a.begin() + whole, b.begin())
         && (bits % 8 == 0 || (a[whole] ^ b[whole]) >> (8 - bits % 8) == 0);
}

} // namespace ranging
} // namespace

std::optional<ip_ranges::address> ip_ranges::address_of(std::string_view text) {
  if (text.contains('\0'))
    return std::nullopt;
  return ip_address::parse(text.contains(':') ? text.substr(0, text.find('%'))
                                              : text)
      .transform(&ip_address::as_ipv6);
}

result<ip_ranges> ip_ranges::parse(std::string_view list) {
  using namespace ranging;
  ip_ranges out;
  while (!list.empty()) {
    const auto one = ascii::trim(take_until(list, ','), " \t\r\n");
    if (one.empty())
      continue;
    const auto slash = one.find('/');
    const auto first = address_of(one.substr(0, slash));
    const auto front = one.contains(':') ? 0 : ipv4_front_bits;
    const auto bits = slash == std::string_view::npos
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

bool ip_ranges::contains(std::string_view ip) const {
  using namespace ranging;
  const auto asked = address_of(ip);
  if (!asked)
    return false;
  const bool v4 = same_front(*asked, ipv4_front, ipv4_front_bits);
  return std::ranges::any_of(ranges_, [&](const range& one) {
    return (!v4 || one.bits >= ipv4_front_bits)
           && same_front(*asked, one.first, one.bits);
  });
}

bool ip_ranges::is_loopback_only() const {
  using namespace ranging;
  static const auto local = *parse(loopback);
  return !empty() && std::ranges::all_of(ranges_, [](const range& one) {
    return std::ranges::any_of(local.ranges_, [&](const range& own) {
      return one.bits >= own.bits && same_front(one.first, own.first, own.bits);
    });
  });
}

} // namespace muster
