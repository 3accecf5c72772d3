#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/model/keys.hpp"
#include "actors/core/model/naming/tables.hpp"
#include "actors/core/model/state_view.hpp"
#include "muster/record.pb.h"

namespace muster::model {

inline constexpr table_id synced_entry_table{201};

struct orphan_kind;
extern const orphan_kind change_times_without_config;

/// The instances that other systems contribute to a service, each with a key
/// that is unique within the service.
std::vector<std::pair<std::string, pb::InstanceRecord>>
synced_instances(const state_reader& state, const service_key& key);

/// Returns `SOURCE/OBJECT` for such a key.
std::string owner_of_synced(std::string_view key);

} // namespace muster::model
