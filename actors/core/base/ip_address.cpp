#include "actors/core/base/ip_address.hpp"

#include <algorithm>

#include <arpa/inet.h>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/hex.hpp"
#include "actors/core/base/text.hpp"

namespace muster {

namespace {

constexpr std::size_t reverse_v4_labels = 4 + 2;
constexpr std::size_t reverse_v6_labels = 32 + 2;

} // namespace

std::optional<ip_address> ip_address::parse(std::string_view text) {
  std::array<char, INET6_ADDRSTRLEN> copy{};
  if (text.size() >= copy.size() || text.contains('\0'))
    return std::nullopt;
  std::ranges::copy(text, copy.begin());
  ip_address out;
  out.v6 = text.contains(':');
  if (inet_pton(out.v6 ? AF_INET6 : AF_INET, copy.data(), out.bytes.data())
      != 1)
    return std::nullopt;
  return out;
}

std::optional<ip_address> ip_address::parse_hex(std::string_view text) {
  ip_address out;
  out.v6 = text.size() == 32;
  if (text.size() != out.size() * 2)
    return std::nullopt;
  for (std::size_t i = 0; i < out.size(); ++i) {
    const auto high = hex_digit_value(text[2 * i]);
    const auto low = hex_digit_value(text[2 * i + 1]);
    if (!high || !low)
      return std::nullopt;
    out.bytes[i] = static_cast<std::uint8_t>(*high << 4 | *low);
  }
  return out;
}

std::optional<ip_address>
ip_address::parse_reverse(const std::vector<std::string_view>& labels) {
  ip_address out;
  out.v6 = labels.size() == reverse_v6_labels;
  if (labels.size() != (out.v6 ? reverse_v6_labels : reverse_v4_labels)
      || !ascii::equal_ignoring_case(labels.back(), "arpa")
      || !ascii::equal_ignoring_case(labels[labels.size() - 2],
                                     out.v6 ? "ip6" : "in-addr"))
    return std::nullopt;
  if (out.v6) {
    std::string digits;
    for (std::size_t i = reverse_v6_labels - 2; i-- > 0;) {
      if (labels[i].size() != 1)
        return std::nullopt;
      digits += labels[i];
    }
    return parse_hex(digits);
  }
  for (std::size_t i = 0; i < 4; ++i) {
    const auto byte = parse_number<std::uint8_t>(labels[3 - i]);
    if (!byte)
      return std::nullopt;
    out.bytes[i] = *byte;
  }
  return out;
}

std::array<std::uint8_t, 16> ip_address::as_ipv6() const noexcept {
  if (v6)
    return bytes;
  std::array<std::uint8_t, 16> out{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF};
  std::copy_n(bytes.begin(), 4, out.begin() + 12);
  return out;
}

std::string ip_address::text() const {
  std::array<char, INET6_ADDRSTRLEN> out{};
  inet_ntop(v6 ? AF_INET6 : AF_INET, bytes.data(), out.data(), out.size());
  return out.data();
}

std::string ip_address::hex() const {
  std::string out;
  append_hex(out, bytes.data(), size());
  return out;
}

} // namespace muster
