#pragma once

#include <algorithm>
#include <cstdint>

/// The notification IDs that clients see.
///
/// Earlier versions used the time in milliseconds, which does not fit into the
/// 32 bits that many clients have. The stored IDs must never decrease, because
/// they also order the copies for Nacos. A cluster therefore switches to short
/// IDs by moving its sequence above `short_id_base`, and clients get the part
/// above it. The clock never reaches that range, so these IDs count by one.
namespace muster::model::apollo {

inline constexpr std::uint64_t short_id_base = 20'000'000'000'000;
/// A restore skips this many short IDs, which the lost releases may have used.
inline constexpr std::uint64_t ids_skipped_by_restore = 1'000'000;

constexpr bool is_short_id(std::uint64_t stored) noexcept {
  return stored >= short_id_base;
}

constexpr std::uint64_t id_for_clients(std::uint64_t stored) noexcept {
  return is_short_id(stored) ? stored - short_id_base : stored;
}

/// Short IDs start at the seconds since 2020, so that they are above those of
/// the server that this cluster replaces. The limit leaves a billion of them.
constexpr std::uint64_t first_short_id(std::uint64_t unix_ms) noexcept {
  constexpr std::uint64_t epoch_s = 1'577'836'800;
  constexpr std::uint64_t start_max = 1'000'000'000;
  return short_id_base - epoch_s
         + std::clamp(unix_ms / 1'000, epoch_s + 1, epoch_s + start_max);
}

} // namespace muster::model::apollo
