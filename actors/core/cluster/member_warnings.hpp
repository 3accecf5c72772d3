#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "actors/core/cluster/members.hpp"

/// Conditions of a cluster's members that need an operator. No I/O.
namespace muster::cluster {

struct member_warning {
  std::string code;
  std::string message;
};

/// Nodes send these numbers to each other.
enum class refusal_cause : std::uint8_t {
  none = 0,
  second_process = 1,
  outdated_copy = 2,
  weaker_security = 3,
  version_too_old = 4,
};

/// Why a process may not act as a member.
struct peer_refusal {
  refusal_cause cause = refusal_cause::none;
  node_id node;
  /// Identifies the process; 0 for a node that asks to join.
  std::uint64_t boot = 0;
  std::string message;
};

/// What a refused node tells its clients. It names no other member.
std::string explain_own_refusal(refusal_cause cause);

/// Remembers refusals for as long as the refused processes keep trying. One
/// actor owns it.
class refusal_watch {
public:
  void refused(peer_refusal reason, steady_time now);
  /// That process has responded at the member's address.
  void responded(node_id node, std::uint64_t boot);
  std::vector<member_warning> warnings(steady_time now);

private:
  struct entry {
    peer_refusal what;
    steady_time last;
    /// A restarted member is refused until the connection to its previous
    /// process has timed out. It is a second process only if the first one
    /// responds after the refusal.
    bool is_confirmed = false;
  };
  std::vector<entry> entries_;
};

/// How far a peer's clock is ahead, at least. The peer read `theirs` between
/// `asked` and `received`, which are times of this node.
milliseconds clock_offset(wall_time asked, wall_time theirs,
                          wall_time received);

/// Warns if this node's clock is far from those of most other members.
std::vector<member_warning>
clock_warnings(const member_list& members,
               const std::map<node_id, milliseconds>& offsets);

/// Warns if this node has Consul's API disabled and a running member has not.
std::vector<member_warning> settings_warnings(const member_list& members,
                                              check_support own_checks);

struct led_partition {
  partition_id partition;
  std::vector<node_id> voters;
};

/// Warns of partitions with fewer working voters than the cluster could give
/// them. `active` is the number of members that are not draining or leaving.
std::vector<member_warning> voter_warnings(const member_list& members,
                                           std::size_t active,
                                           std::span<const led_partition> led);

} // namespace muster::cluster
