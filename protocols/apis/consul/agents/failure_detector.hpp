#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "agents/agents.pb.h"

namespace muster::agents {

/// Decides which hosts have failed, from the members' reports of the heartbeats
/// that they received. Pure. The leader uses one for each of its terms.
///
/// An agent sends its heartbeats to one member, and tries all others if that
/// one does not respond. A host has therefore failed if a majority of the
/// members report, and none of them has heard from it. Time in which the fault
/// may be the cluster's own does not count.
class failure_detector {
public:
  explicit failure_detector(std::uint32_t mass_failure_percent)
      : mass_failure_percent_(mass_failure_percent) {}

  struct round {
    /// The hosts that the catalog showed as alive before the members were
    /// asked, in lower case.
    std::span<const std::string> alive;
    std::span<const wire::ContactReport> reports;
    std::size_t member_count = 1;
    steady_time asked_at, answered_at;
  };
  struct verdicts {
    std::vector<std::string> failed, left;
    /// These would have failed, but too many hosts are silent at once.
    std::vector<std::string> held;
  };

  verdicts judge(const round& input);

private:
  struct host_state {
    steady_time heard_at{};
    std::uint64_t member = 0; ///< that heard it last; 0: none has
    bool is_leaving = false;
    std::uint64_t listed_in = 0; ///< the last round that had it as alive
  };
  struct member_state {
    /// When its agents last had a reason to move.
    steady_time disturbed_at{};
    std::uint64_t reported_in = 0;
  };

  void follow_members(const round& input);
  void follow_hosts(const round& input);
  steady_time deadline_of(const host_state& host) const;
  bool is_mass_failure(std::size_t silent, std::size_t alive) const;

  std::uint32_t mass_failure_percent_;
  std::uint64_t round_number_ = 0;
  steady_time last_round_at_{};
  /// No host fails before these times, which follow a fault of the cluster and
  /// a mass failure.
  steady_time resumes_at_{}, hold_ends_at_{};
  std::unordered_map<std::string, host_state> hosts_;
  std::map<std::uint64_t, member_state> members_;
  std::map<std::string, steady_time> recent_failures_;
};

} // namespace muster::agents
