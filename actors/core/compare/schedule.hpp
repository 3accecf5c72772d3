#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/ids.hpp"

/// When a Raft group's members compare table checksums to detect divergence.
namespace muster::compare {

struct schedule_rules {
  /// Compare after this many log entries. 0 disables comparisons.
  std::uint64_t every = 10'000;
  /// The longest time between comparisons if there are any new entries.
  milliseconds at_latest{3'600'000};
  /// The retry delay for a member that did not respond or that differed.
  milliseconds again_after{600'000};
  /// The pause between comparisons, as a multiple of the time that the checksum
  /// took. It limits their share of one core, whatever the table size and write
  /// rate.
  unsigned pause_factor = 50;
};

/// A member's process.
struct running_member {
  node_id id;
  std::uint64_t boot = 0;
  bool operator==(const running_member&) const = default;
};

/// The comparison schedule of one group. Every member maintains it from the
/// comparisons it sees, so that a new leader need not start over. Not
/// thread-safe.
class schedule {
public:
  /// Records the start of a comparison at `at` with these processes.
  void begun(log_index at, steady_time now, std::vector<running_member> asked);
  void on_checksum_computed(milliseconds took) { took_ = took; }
  /// These record whether a member agrees with the majority. A process that was
  /// not asked is not recorded as equal, because it may have started after an
  /// earlier process of that member responded.
  void found_equal(running_member member);
  void found_differing(node_id member) { equal_.erase(member); }

  /// Tells the leader whether another comparison is due. `members` are the
  /// running processes; a newly started one is compared even without any
  /// writes.
  bool is_due(const schedule_rules& rules, log_index applied,
              const std::vector<running_member>& members,
              steady_time now) const;

private:
  log_index at_;
  steady_time began_{};
  milliseconds took_{0};
  std::vector<running_member> asked_;
  std::map<node_id, std::uint64_t> equal_;
};

} // namespace muster::compare
