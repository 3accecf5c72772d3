#pragma once

#include "actors/core/model/state_view.hpp"

/// The tables for replication between datacenters. Their numbers and keys are
/// part of the disk format (federation.proto).
namespace muster::model::federated {

// In partition 0.
inline constexpr table_id site_table_id{204};
inline constexpr table_id link_table_id{205};
inline constexpr table_id home_table_id{206};
inline constexpr table_id catalog_table_id{207};
/// The expiry of each invitation, by the hash of its secret.
inline constexpr table_id invitation_table_id{208};
/// One row: the log index of the last change of the catalog table.
inline constexpr table_id catalog_index_table_id{209};
/// One row: the cluster's identity. A restore or a recovery drops it.
inline constexpr table_id identity_table_id{213};

// In config partitions, which also store each namespace's owner.
/// Copies of partition 0's homes, so that `apply` can check them.
inline constexpr table_id marker_table_id{210};
inline constexpr table_id received_table_id{211};
inline constexpr table_id conflict_table_id{212};

} // namespace muster::model::federated
