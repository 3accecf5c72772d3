#include "actors/core/cluster/admission.hpp"

#include "actors/core/cluster/peer_checks.hpp"
#include "actors/core/cluster/record.hpp"

namespace muster::cluster {

admission admit(const pb::MembershipRecord& record, const pb::JoinStatus& own,
                const pb::JoinStatus& applicant,
                const std::function<bool(node_id)>& is_down) {
  if (applicant.partitions() != own.partitions())
    return {.progress = "refused: the cluster has storage.partitions="
                        + std::to_string(own.partitions()) + ", not "
                        + std::to_string(applicant.partitions())
                        + ". Change the setting and empty the data directory"};
  if (!applicant.cluster().empty() && applicant.cluster() != own.cluster())
    return {.progress = "refused: the data directory belongs to cluster "
                        + applicant.cluster() + ", not " + own.cluster()};
  const auto& at = applicant.node().address();
  if (const auto missing =
          missing_protections(own.security(), applicant.security());
      !missing.empty() && !applicant.security().allows_downgrade())
    return {
        admission::action::refuse_weaker,
        weaker_security_text(address_text(at.host(), at.http_port()), missing)};
  const node_id id{applicant.node().id()};
  const auto named = member_named(record, member_at(id, at));
  if (!named)
    return {.progress = "refused: " + named.error().message};
  const auto* entry = find(record, *named);
  if (entry == nullptr)
    return {admission::action::add, "the cluster is adding this node"};
  if (entry->state() == pb::MemberRecord::LEAVING)
    return {.progress = "waiting for the cluster to finish removing the former "
                        "member at this address"};
  if (*named == id && is_member(record, id, applicant.incarnation()))
    return {.progress = "the cluster is adding this node"};
  if (!is_down(*named))
    return {.progress = "the member at this address had another data "
                        "directory; waiting until it is DOWN to replace it"};
  return {admission::action::remove_former,
          "the cluster is removing the former member at this address"};
}

} // namespace muster::cluster
