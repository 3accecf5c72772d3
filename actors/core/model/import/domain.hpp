#pragma once

#include <array>
#include <cstdint>
#include <string>

#include "actors/core/model/domain_list.hpp"
#include "muster/query.pb.h"

namespace muster::model {

/// Imports records from another system, with their timestamps and password
/// hashes. The command and the query are an `ImportedRecord` (import.proto);
/// the outcome's data and the query result are an `ImportVerdict`. Repeating an
/// import changes nothing.
struct import_domain {
  static constexpr std::uint32_t command_set = 4;
  /// The tables belong to other domains, which report a snapshot's changes to
  /// them.
  static constexpr std::array<table_id, 0> watched_tables{};
  using commands =
      kinds<command_kind<pb::Command::kImported, &pb::Command::imported>>;
  using queries = kinds<query_kind<pb::Query::kImported, &pb::Query::imported,
                                   &pb::Answer::mutable_imported>>;

  /// The set of records with `keeps_nacos_access`.
  static constexpr std::uint32_t nacos_access_command_set = 9;
  static std::uint32_t command_set_of(const std::string& bytes);

  static result<void> check(const std::string& bytes);
  static applied apply(const apply_step& step, const std::string& bytes);
  static void query(const state_reader& state, const std::string& bytes,
                    std::string& response);
};

} // namespace muster::model
