#pragma once

#include "actors/core/model/config/ownership.hpp"
#include "actors/core/model/domain_list.hpp"
#include "muster/query.pb.h"

namespace muster::model {

/// Commands and queries for Nacos configs, their gray versions and history.
struct config_domain {
  static constexpr std::array<table_id, 0> watched_tables{};
  using commands = kinds<
      command_kind<pb::Command::kConfigPublish, &pb::Command::config_publish>,
      command_kind<pb::Command::kConfigRemove, &pb::Command::config_remove>,
      command_kind<pb::Command::kGrayPublish, &pb::Command::gray_publish>,
      command_kind<pb::Command::kGrayRemove, &pb::Command::gray_remove>,
      command_kind<pb::Command::kHistoryTrim, &pb::Command::history_trim>>;
  using queries =
      kinds<query_kind<pb::Query::kConfigNamesIn, &pb::Query::config_names_in,
                       &pb::Answer::mutable_config_names>,
            query_kind<pb::Query::kConfigCounts, &pb::Query::config_counts,
                       &pb::Answer::mutable_config_counts>,
            query_kind<pb::Query::kHistory, &pb::Query::history,
                       &pb::Answer::mutable_history>>;

  static result<void> check(const pb::ConfigPublish& command);
  static result<void> check(const pb::ConfigRemove& command);
  static result<void> check(const pb::GrayPublish& command);
  static result<void> check(const pb::GrayRemove& command);
  static result<void> check(const pb::HistoryTrim& command);

  static applied apply(const apply_step& step, const pb::ConfigPublish& command,
                       owner_kind writer = owner_kind::none);
  static applied apply(const apply_step& step, const pb::ConfigRemove& command,
                       owner_kind writer = owner_kind::none);
  static applied apply(const apply_step& step, const pb::GrayPublish& command,
                       owner_kind writer = owner_kind::none);
  static applied apply(const apply_step& step, const pb::GrayRemove& command,
                       owner_kind writer = owner_kind::none);
  static applied apply(const apply_step& step, const pb::HistoryTrim& command);

  static void query(const state_reader& state, const std::string& space,
                    pb::ConfigNames& output);
  static void query(const state_reader& state, bool, pb::ConfigCounts& output);
  static void query(const state_reader& state, const pb::HistoryRead& request,
                    pb::HistoryRows& output);

  static void differences(const state_reader& before, const state_reader& after,
                          const change_sink& notify);
};

} // namespace muster::model
