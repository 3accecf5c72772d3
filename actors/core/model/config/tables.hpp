#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/config/registry_index.hpp"
#include "actors/core/model/keys.hpp"
#include "actors/core/model/table.hpp"
#include "muster/command.pb.h"
#include "muster/record.pb.h"

/// The config tables and the only functions that build their keys. Key layouts
/// are part of the disk format.
namespace muster::model {

/// These compute the index keys.
std::vector<std::string> config_id(std::string_view key,
                                   const pb::ConfigRecord& record);
std::string config_space(std::string_view key, const pb::ConfigRecord& record);
std::vector<std::string> change_time(std::string_view key,
                                     const pb::HistoryRecord& record);
std::string_view config_of_history(std::string_view key);

using config_table = table<table_id::config, pb::ConfigRecord,
                           lookup_index<table_id::config_by_id, config_id>,
                           counting_index<table_id::config_count, config_space>,
                           ai::registry_index>;
using gray_table = table<table_id::gray, pb::GrayRecord>;
using history_table = table<
    table_id::history, pb::HistoryRecord,
    lookup_index<table_id::history_by_time, change_time, config_of_history>>;

/// Returns a config's key, which also prefixes its gray and history rows.
std::string key_of(const config_key& key);
std::string key_of(const pb::ConfigKey& key);

/// Returns a gray version's key. `config` is the config's key.
std::string gray_key(std::string_view config, std::string_view name);

/// Returns a history row's key. It has ~nid, so the newest row sorts first.
std::string history_key(std::string_view config, std::uint64_t nid);

config_key to_config_key(const pb::ConfigKey& key);
/// Throws `state_error` (data_loss) if the bytes are not such a key.
config_key parse_config_key(std::string_view bytes);
/// Removes the config's key from the front of the key of one of its rows.
config_key take_config_key(std::string_view& row);

} // namespace muster::model
