#pragma once

#include "actors/core/model/table.hpp"
#include "muster/import.pb.h"

namespace muster::model {

/// In partition 0. The numbers are part of the disk format.
using group_capacity_table = table<table_id{90}, pb::CapacityRecord>;
using space_capacity_table = table<table_id{91}, pb::CapacityRecord>;

struct orphan_kind;
/// A capacity without any limit has no effect.
extern const orphan_kind unset_group_capacities, unset_space_capacities;

} // namespace muster::model
