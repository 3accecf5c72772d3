#pragma once

#include <string_view>

#include "actors/core/model/table.hpp"
#include "muster/record.pb.h"

/// The table with the cluster's membership record.
namespace muster::model {

using cluster_table = table<table_id::cluster, pb::MembershipRecord>;

/// Key of its only row.
inline constexpr std::string_view cluster_record_key = "cluster";
inline constexpr int members_max = 64;

} // namespace muster::model
