#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>

#include "actors/core/cluster/members.hpp"

/// Availability zones: the members that can fail together. Pure, any thread.
namespace muster::cluster {

/// `datacenter/region/zone`, without the empty parts. Members without any of
/// them count as one zone.
std::string zone_of(const member& member);

/// How many of that many voters can fail without the loss of the majority.
constexpr std::size_t spare_voters(std::size_t voters) noexcept {
  return voters == 0 ? 0 : (voters - 1) / 2;
}

/// The zone whose loss would leave these voters without a majority. There is
/// none in a cluster that does not span zones, or while a member's is unknown.
std::optional<std::string> critical_zone(const member_list& members,
                                         std::span<const node_id> voters);

/// 0 for the same zone, then the same region, the same datacenter, and others.
int distance(const member& a, const member& b);

} // namespace muster::cluster
