#pragma once

#include <algorithm>

#include "actors/api/memory_rows.hpp"
#include "actors/core/model/catalog/tables.hpp"
#include "actors/runtime/catalog/catalog_manager.hpp"
#include "actors/runtime/node/context.hpp"
#include "actors/runtime/watch/row_hub.hpp"

/// Notifies watchers of changes to in-memory services and the Consul catalog.
/// Call these once readers can see the change. See actors/api/memory_rows.hpp.
namespace muster::runtime {

inline void report_view(const node_context& node, const service_key& key) {
  if (node.watches != nullptr)
    node.watches->publish_if_watched(
        meta_partition, api::memory_rows::service_view_table,
        [&key] { return api::memory_rows::service_row(key); });
}

/// `changed` is null if the whole catalog was read again.
inline void report_catalog(const node_context& node, const pb::Rows* changed) {
  const auto is_reported = [](const pb::Rows::Row& row) {
    const auto table = static_cast<table_id>(row.key().table());
    return table == model::catalog::document_table::id
           || table == model::catalog::check_table::id;
  };
  if (node.watches != nullptr
      && (changed == nullptr
          || std::ranges::any_of(changed->rows(), is_reported)))
    node.watches->publish_if_watched(
        meta_partition, api::memory_rows::catalog_table, [] {
          return model::row_changed{api::memory_rows::catalog_table, {}};
        });
}

inline void report_merged_catalog(const node_context& node) {
  if (node.watches != nullptr)
    node.watches->publish_if_watched(
        meta_partition, api::memory_rows::merged_catalog_table, [] {
          return model::row_changed{api::memory_rows::merged_catalog_table,
                                    "services"};
        });
}

} // namespace muster::runtime
