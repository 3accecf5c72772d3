#pragma once

#include <array>
#include <string>
#include <string_view>

#include "actors/core/model/apollo/clients/numbers.hpp"
#include "actors/core/model/bridge/tables.hpp"
#include "actors/core/model/changes/tables.hpp"
#include "actors/core/model/federation/tables.hpp"
#include "actors/core/model/table.hpp"

/// The rows that are dropped when a restore or a recovery turns the data into a
/// new cluster.
namespace muster::model {

/// The tables of partition 0 that can have such rows.
inline constexpr std::array former_cluster_tables{
    table_id::cluster,         apollo::endpoint_table,
    table_id::secret,          federated::identity_table_id,
    bridged::trusted_table_id, changes::epoch_table};

/// These are the members, the identity that linked datacenters know, and the
/// claims on the external SQL database and on bridged systems, which may hold
/// newer data. Without the epoch, staged rollouts pause.
inline bool is_of_former_cluster(table_id in, std::string_view key) {
  std::string name;
  return in == table_id::cluster || in == apollo::endpoint_table
         || in == federated::identity_table_id
         || in == bridged::trusted_table_id || in == changes::epoch_table
         || (in == table_id::secret && key_codec::decode(key, name)
             && name.starts_with("sql."));
}

} // namespace muster::model
