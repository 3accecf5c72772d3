#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/core/base/clock.hpp"

/// Reports partitions without a leader to operators.
namespace muster::cluster {

/// Formats sorted numbers as "0, 3-8, 12".
std::string ranges_of(const std::vector<std::size_t>& numbers);

/// Reports once when partitions have had no leader for longer than an election
/// takes, and once when they have one again. One actor owns it.
class leader_watch {
public:
  struct report {
    std::string lost; ///< a sentence, or empty
    std::string back; ///< likewise
  };

  explicit leader_watch(milliseconds timeout) : timeout_(timeout) {}

  /// `since` has the time at which each partition became leaderless.
  report look(const std::vector<std::optional<steady_time>>& since,
              steady_time now);

private:
  milliseconds timeout_;
  /// For each reported partition, the time since which it has had no leader.
  std::vector<std::optional<steady_time>> reported_;
};

} // namespace muster::cluster
