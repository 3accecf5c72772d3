#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <string_view>

/// Which clients get the candidate of a staged rollout. Pure; any thread.
namespace muster::rollout {

inline constexpr std::uint64_t everyone =
    std::numeric_limits<std::uint64_t>::max();

/// Its text is stored and sent to other members. The views refer to that text.
struct selection {
  std::uint64_t seed = 0; ///< identifies the rollout
  std::uint32_t roll_call = 0;
  std::uint64_t threshold = 0;
  std::string_view zones = {};    ///< comma-separated
  std::string_view networks = {}; ///< comma-separated
  std::string_view listed = {};   ///< see `extend_list`

  /// A malformed text selects nobody.
  static selection parse(std::string_view text) noexcept;
  std::string text() const;

  /// A client is selected if this is below the threshold, or listed.
  std::uint64_t rank_of(std::string_view client_key) const noexcept;
  bool selects(std::string_view client_key, std::string_view zone) const;
};

/// Returns `listed` together with these ranks. A list is sorted, and has the
/// first eight hexadecimal digits of each rank.
std::string extend_list(std::string_view listed,
                        std::span<const std::uint64_t> ranks);

} // namespace muster::rollout
