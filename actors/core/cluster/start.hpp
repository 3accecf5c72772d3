#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/base/host_port.hpp"
#include "actors/core/base/ids.hpp"
#include "actors/core/base/result.hpp"
#include "muster/record.pb.h"

/// Decides how a node starts, by comparing its data directory with its
/// settings. A member that ran standalone on its cluster's data, or founded
/// another cluster with it, would undo the writes that the others acknowledge
/// meanwhile. This code does no I/O.
namespace muster::cluster {

/// A member's old and new main address.
struct address_change {
  host_port from, to;
  bool operator==(const address_change&) const = default;
};

/// Returns the current address of the member that was at `at`.
host_port moved_to(host_port at, const std::vector<address_change>& moved);

/// What can be read in a data directory before it is opened.
struct directory_knowledge {
  /// The directory's owner. Unset if the directory is empty.
  std::optional<node_id> node{};
  /// Its cluster's members: those in the cluster's record or, if it has not
  /// seen that record yet, the initial ones. The record then has no ID.
  std::optional<pb::MembershipRecord> members{};
};

/// What the settings request.
struct start_preferences {
  enum class mode : std::uint8_t { unsaid, alone, cluster };
  mode how = mode::unsaid;
  std::vector<host_port> list{}; ///< the member list; may be empty
  std::vector<address_change> moved{};
};

/// Distinguishes this node's address from others.
struct own_place {
  /// For messages.
  std::string name{};
  /// This host's names and addresses, as they might appear in a member list.
  std::vector<std::string> hosts{};
  /// Returns this node's address from a list. Fails unless exactly one matches.
  std::function<result<host_port>(const std::vector<host_port>&)> find{};
};

struct placed_member {
  node_id id;
  host_port at;
  bool operator==(const placed_member&) const = default;
};

struct start_plan {
  /// Unset for a standalone node.
  std::optional<placed_member> self{};
  std::vector<placed_member> others{};
  /// The requested address changes of other members.
  std::vector<address_change> moved{};
  /// An optional message for the log.
  std::string remark{};
};

/// Fails with `failed_precondition` if the node must not start this way. The
/// message says why and what to do.
///
/// Limitation: a member's directory has no note if the first released version
/// created it and was stopped within seconds, before it knew its cluster. Its
/// node ID is the hash of a main address, which is recognized only for
/// addresses of this host and of the list, on any port.
result<start_plan> plan_start(const directory_knowledge& directory,
                              const start_preferences& preferences,
                              const own_place& here);

} // namespace muster::cluster
