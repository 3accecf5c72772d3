#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "actors/core/base/ids.hpp"
#include "muster/join.pb.h"
#include "muster/record.pb.h"

/// What a member does for a node that asks to join. The node repeats its
/// request until it is a member, so members keep no state for it.
namespace muster::cluster {

struct admission {
  enum class action : std::uint8_t {
    none,
    add,
    /// Remove the member at the node's address, whose disk the node has lost.
    remove_former,
    /// The node would open the cluster; `progress` is a warning for operators.
    refuse_weaker,
  };
  action what = action::none;
  /// A message for the log of the joining node.
  std::string progress{};
};

/// `record` must be current, and the node must have responded at the address
/// that it advertises.
admission admit(const pb::MembershipRecord& record, const pb::JoinStatus& own,
                const pb::JoinStatus& applicant,
                const std::function<bool(node_id)>& is_down);

} // namespace muster::cluster
