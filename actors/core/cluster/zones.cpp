#include "actors/core/cluster/zones.hpp"

#include <map>

namespace muster::cluster {

std::string zone_of(const member& member) {
  std::string out;
  for (const auto* part : {&member.datacenter, &member.region, &member.zone})
    if (!part->empty())
      out.append(out.empty() ? "" : "/").append(*part);
  return out;
}

std::optional<std::string> critical_zone(const member_list& members,
                                         std::span<const node_id> voters) {
  std::map<std::string, std::size_t> votes;
  for (const auto& one : members.all) {
    if (one.boot == 0)
      return std::nullopt;
    auto& count = votes[zone_of(one)];
    for (const auto voter : voters)
      count += voter == one.id ? 1 : 0;
  }
  for (const auto& [zone, count] : votes)
    if (votes.size() > 1 && count > spare_voters(voters.size()))
      return zone;
  return std::nullopt;
}

int distance(const member& a, const member& b) {
  if (a.datacenter != b.datacenter)
    return 3;
  if (a.region != b.region)
    return 2;
  return a.zone != b.zone ? 1 : 0;
}

} // namespace muster::cluster
