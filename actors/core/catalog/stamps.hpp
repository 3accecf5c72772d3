#pragma once

#include <algorithm>
#include <cstdint>

/// X-Consul-Index values for results with ephemeral (unlogged) instances.
///
/// A stamp is the time of the newest change on this node, in tenths of a
/// second, followed by five check digits of the content. Nodes with the same
/// content have the same digits, so a client can switch nodes. Stamps are above
/// every log index and below 2^53, the limit of JavaScript's integers.
namespace muster::catalog {

inline constexpr std::uint64_t stamp_digits = 100'000;

constexpr bool is_stamp(std::uint64_t index) noexcept {
  return index >= 1'000'000'000'000'000 && index < (std::uint64_t{1} << 53U);
}

/// For a log index, these are the digits that a stamp of the same content
/// without ephemeral instances has.
constexpr std::uint64_t digits_of(std::uint64_t index) noexcept {
  return index % stamp_digits;
}

/// Returns a stamp that is greater than `before`.
constexpr std::uint64_t stamp_after(std::uint64_t before, std::uint64_t unix_ms,
                                    std::uint64_t digits) noexcept {
  const auto same_time = before - digits_of(before) + digits;
  return std::max(unix_ms / 100 * stamp_digits + digits,
                  same_time > before ? same_time : same_time + stamp_digits);
}

} // namespace muster::catalog
