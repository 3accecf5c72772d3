#pragma once

#include <algorithm>
#include <cstdint>

/// Indexes of what holds ephemeral instances, which are in no log.
///
/// A stamp is the time of the newest change on this node, in tenths of a
/// second, followed by five check digits over what there is. Nodes that know
/// the same have the same digits, so a client may change nodes. Stamps are
/// above every log index and below 2^53, where JavaScript's numbers end.
namespace muster::catalog {

inline constexpr std::uint64_t stamp_digits = 100'000;

constexpr bool is_stamp(std::uint64_t index) noexcept {
  return index >= 1'000'000'000'000'000 && index < (std::uint64_t{1} << 53U);
}

/// Of a log index, too: those of a stamp over the same, without any ephemeral
/// instance.
constexpr std::uint64_t digits_of(std::uint64_t index) noexcept {
  return index % stamp_digits;
}

/// A stamp that is greater than `before`.
constexpr std::uint64_t stamp_after(std::uint64_t before, std::uint64_t unix_ms,
                                    std::uint64_t digits) noexcept {
  const auto same_time = before - digits_of(before) + digits;
  return std::max(unix_ms / 100 * stamp_digits + digits,
                  same_time > before ? same_time : same_time + stamp_digits);
}

} // namespace muster::catalog
