#pragma once

#include <array>
#include <cstdint>
#include <string>

#include "actors/core/model/domain_list.hpp"
#include "muster/query.pb.h"

namespace muster::pb {
class CatalogChange;
} // namespace muster::pb

namespace muster::model {

namespace catalog {
/// For other domains, which must report the rows of `watched_tables` too.
applied apply_change(const apply_step& step, const pb::CatalogChange& change);
} // namespace catalog

/// The Consul catalog: hosts (nodes) with their services and checks, sessions,
/// and the keys that sessions lock. Changes have their own message type
/// (catalog.proto), so adding one affects no other domain.
struct catalog_domain {
  static constexpr std::uint32_t command_set = 3;
  /// Keys, tombstones, sessions, hosts, services, checks, newest changes,
  /// documents.
  static constexpr std::array watched_tables{
      table_id{70}, table_id{72}, table_id{76}, table_id{78},
      table_id{80}, table_id{82}, table_id{83}, table_id{84}};
  using commands =
      kinds<command_kind<pb::Command::kCatalog, &pb::Command::catalog>>;
  using queries =
      kinds<query_kind<pb::Query::kCatalogRows, &pb::Query::catalog_rows,
                       &pb::Answer::mutable_catalog_rows>>;

  static result<void> check(const std::string& change);
  static applied apply(const apply_step& step, const std::string& change);
  static void query(const state_reader& state, const pb::RowsRead& request,
                    pb::Rows& output);
};

} // namespace muster::model
