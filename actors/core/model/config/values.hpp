#pragma once

#include <array>
#include <cstdint>

#include "actors/core/model/domain_list.hpp"
#include "muster/query.pb.h"

namespace muster::model {

/// Lets key-value APIs, such as Consul's, use Nacos configs: it reads, writes
/// or deletes only a config's content, optionally by compare-and-swap on its
/// revision. It is a module of the replicated state machine (domain_list.hpp).
/// `command_set` is the feature version that every member must support.
struct config_value_domain {
  static constexpr std::uint32_t command_set = 3;
  static constexpr std::array<table_id, 0> watched_tables{};
  using commands = kinds<
      command_kind<pb::Command::kConfigValue, &pb::Command::config_value>>;
  using queries =
      kinds<query_kind<pb::Query::kConfigValues, &pb::Query::config_values,
                       &pb::Answer::mutable_config_values>>;

  static result<void> check(const pb::ConfigValueWrite& command);
  static applied apply(const apply_step& step,
                       const pb::ConfigValueWrite& command);
  static void query(const state_reader& state,
                    const pb::ConfigValuesRead& request,
                    pb::ConfigValues& output);
};

} // namespace muster::model
