#pragma once

#include <string>

#include "actors/core/cluster/members.hpp"

namespace muster::cluster {

/// Returns a member's address for logs and errors. `members` may be null.
inline std::string member_name(const member_list_ptr& members, node_id id) {
  const auto* m = members ? members->find(id) : nullptr;
  return m != nullptr ? m->address()
                      : "(unlisted, ID " + std::to_string(id.value) + ")";
}

} // namespace muster::cluster
