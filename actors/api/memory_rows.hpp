#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "actors/api/row_watches.hpp"
#include "actors/core/model/table.hpp"

/// Changes of what a node holds in memory, reported as rows of tables that are
/// never stored. An event follows once readers can see the change. Any thread.
namespace muster::api::memory_rows {

inline constexpr table_id service_view_table{20};
inline constexpr table_id catalog_table{21};
inline constexpr table_id config_group_table{22};
inline constexpr table_id config_key_table{23};
inline constexpr table_id merged_catalog_table{25};
inline constexpr table_id remote_catalog_table{26};

/// A service has a new view, or has left `node::services`.
inline row_selector all_service_views() {
  return row_selector::whole_table(partition_id{0}, service_view_table);
}
inline model::row_changed service_row(const service_key& of) {
  return {service_view_table,
          key_codec::encode(of.space, of.group, of.service)};
}
inline service_key service_of(const model::row_changed& row) {
  service_key out;
  key_codec::decode(row.key, out.space, out.group, out.service);
  return out;
}

/// A document or a check in `node::catalog` has changed.
inline row_selector catalog_rules() {
  return row_selector::whole_table(partition_id{0}, catalog_table);
}

/// A config of this group has changed, in any namespace of the partition.
inline row_selector config_group(partition_id in, std::string_view group) {
  return row_selector::one_key(in, config_group_table, std::string(group));
}
inline model::row_changed config_row(const config_key& of) {
  return {config_group_table, of.group, false,
          std::make_shared<const std::string>(of.space)};
}
inline const std::string& namespace_of(const model::row_changed& row) {
  return *row.record;
}

/// Any config of the partition has changed. The row's key is the config's.
inline row_selector all_configs(partition_id in) {
  return row_selector::whole_table(in, config_key_table);
}
inline model::row_changed config_key_row(const config_key& of) {
  return {config_key_table, key_codec::encode(of.space, of.group, of.data_id)};
}

/// `node::merged_catalog` may have changed.
inline row_selector merged_catalog() {
  return row_selector::whole_table(partition_id{0}, merged_catalog_table);
}

/// The copy of another datacenter's catalog has changed. `name` is a watch name
/// of core/catalog/watched_rows.hpp.
inline row_selector remote_catalog(std::string name) {
  return row_selector::one_key(partition_id{0}, remote_catalog_table,
                               std::move(name));
}

} // namespace muster::api::memory_rows
