#pragma once

#include <cstddef>
#include <cstdint>

namespace muster::model::changes {

inline constexpr std::uint64_t day_ms = 86'400'000;
inline constexpr std::uint64_t ended_kept_ms = 90 * day_ms;
/// Reverting a change needs no approval for this long.
inline constexpr std::uint64_t revert_window_ms = day_ms;

inline constexpr std::size_t open_per_config_max = 20;
inline constexpr std::size_t open_per_scope_max = 500; ///< in one partition
inline constexpr std::size_t comment_bytes_max = 4'096;
/// A change stores its config's old and new content twice each.
inline constexpr std::size_t details_bytes_max = std::size_t{16} << 20U;
inline constexpr std::uint32_t listed_max = 1'000;

inline constexpr std::size_t running_max = 50; ///< in one partition
/// A change keeps its latest stages, pauses and resumptions.
inline constexpr int events_max = 100;

inline constexpr int webhooks_max = 50;
/// For one webhook, in one partition.
inline constexpr std::uint64_t deliveries_max = 1'000;
inline constexpr std::uint64_t outages_max = 10'000;
/// The attempts or outages in one command.
inline constexpr int batch_max = 500;

} // namespace muster::model::changes
