#pragma once

#include "actors/core/model/domain_list.hpp"
#include "muster/query.pb.h"

namespace muster::model {

/// Raft commands that change cluster membership or check that replicas agree.
struct cluster_domain {
  static constexpr std::array<table_id, 0> watched_tables{};
  using commands = kinds<
      command_kind<pb::Command::kEnterCluster, &pb::Command::enter_cluster>,
      command_kind<pb::Command::kMemberAdd, &pb::Command::member_add>,
      command_kind<pb::Command::kMemberChange, &pb::Command::member_change>,
      command_kind<pb::Command::kCompareTables, &pb::Command::compare_tables>>;
  using queries =
      kinds<query_kind<pb::Query::kMembership, &pb::Query::membership,
                       &pb::Answer::mutable_membership>>;

  static result<void> check(const pb::EnterCluster& command);
  static result<void> check(const pb::MemberAdd& command);
  static result<void> check(const pb::MemberChange& command);
  static result<void> check(const pb::CompareTables& command,
                            const pb::Command& whole);

  static applied apply(const apply_step& step, const pb::EnterCluster& command);
  static applied apply(const apply_step& step, const pb::MemberAdd& command);
  static applied apply(const apply_step& step, const pb::MemberChange& command);
  static applied apply(const apply_step& step,
                       const pb::CompareTables& command);

  static void query(const state_reader& state,
                    const pb::MembershipRead& request, pb::Membership& output);
};

} // namespace muster::model
