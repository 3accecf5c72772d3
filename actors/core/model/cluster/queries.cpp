#include "actors/core/model/cluster/queries.hpp"

#include "actors/core/model/cluster/domain.hpp"
#include "actors/core/model/cluster/tables.hpp"

namespace muster::model {

std::optional<pb::MembershipRecord> membership(const state_reader& state) {
  return cluster_table::get(state, cluster_record_key);
}

void cluster_domain::query(const state_reader& state, const pb::MembershipRead&,
                           pb::Membership& output) {
  if (auto record = membership(state))
    *output.mutable_record() = std::move(*record);
}

} // namespace muster::model
