#pragma once

#include <algorithm>
#include <cstdint>

/// X-Consul-Index values for results with ephemeral (unlogged) instances.
///
/// A stamp is the time of the newest change on this node, in tenths of a
/// second, followed by four check digits of the content. Nodes with the same
/// content have the same digits, so a client can switch nodes. Stamps are above
/// every log index and below 10^14, because Lua prints only 14 digits.
///
/// Earlier versions issued *long* stamps: the Unix time and five check digits,
/// of which the last four are today's. Running clients may still hold one.
namespace muster::catalog {

inline constexpr std::uint64_t stamp_digits = 10'000;
inline constexpr std::uint64_t first_stamp = 10'000'000'000'000;
inline constexpr std::uint64_t stamp_limit = 100'000'000'000'000;
/// The start of 2026. Stamps wrap around every 28 years, which clients handle
/// like any other index that goes backward.
inline constexpr std::uint64_t stamp_epoch_ms = 1'767'225'600'000;

constexpr bool is_long_stamp(std::uint64_t index) noexcept {
  return index >= 1'000'000'000'000'000 && index < (std::uint64_t{1} << 53U);
}

constexpr bool is_stamp(std::uint64_t index) noexcept {
  return (index >= first_stamp && index < stamp_limit) || is_long_stamp(index);
}

/// For a log index, these are the digits that a stamp of the same content
/// without ephemeral instances has.
constexpr std::uint64_t digits_of(std::uint64_t index) noexcept {
  return index % stamp_digits;
}

/// Returns the long stamp with the same time and check digits.
constexpr std::uint64_t as_long_stamp(std::uint64_t stamp) noexcept {
  const auto tenths = (stamp - first_stamp) / stamp_digits;
  return (stamp_epoch_ms / 100 + tenths) * 10 * stamp_digits + digits_of(stamp);
}

/// Returns the stamp that follows `before`. It is long only if `before` is.
constexpr std::uint64_t stamp_after(std::uint64_t before, std::uint64_t unix_ms,
                                    std::uint64_t digits) noexcept {
  const auto tenths =
      (std::max(unix_ms, stamp_epoch_ms) - stamp_epoch_ms) / 100;
  constexpr auto range = stamp_limit - first_stamp;
  const auto same_time = before - digits_of(before) + digits;
  const auto next =
      std::max(first_stamp + tenths * stamp_digits % range + digits,
               same_time > before ? same_time : same_time + stamp_digits);
  return next < stamp_limit || is_long_stamp(before) ? next : next - range;
}

} // namespace muster::catalog
