#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "actors/core/cluster/members.hpp"
#include "actors/core/distro/ring.hpp"

namespace muster::distro {

/// Builds the hash ring that assigns ephemeral clients to members.
inline ring_ptr ring_of(const cluster::member_list& members) {
  std::vector<peer> all;
  for (const auto& m : members.all) {
    using state = cluster::member_state;
    const bool takes = m.state == state::up || m.state == state::suspicious;
    all.push_back({m.id, m.address(), m.boot, m.state == state::down, takes});
  }
  return std::make_shared<const ring>(members.self, std::move(all));
}

} // namespace muster::distro
