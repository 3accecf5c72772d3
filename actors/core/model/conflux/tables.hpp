#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/changes/tables.hpp"
#include "actors/core/model/conflux/numbers.hpp"
#include "actors/core/model/table.hpp"
#include "muster/conflux.pb.h"

/// The tables of Conflux, the config release API. Key layouts are part of the
/// disk format.
namespace muster::model::releases {

namespace cx = pb::conflux;
using key_codec::encode;
using index_keys = std::vector<std::string>;

inline std::string key_of(const cx::Name& name) {
  return encode(name.tenant(), name.app(), name.env(), name.name());
}
/// Scans return the newest version first.
inline std::string version_key(std::uint64_t config, std::uint64_t version) {
  return encode(config, ~version);
}

inline index_keys id_of(std::string_view /*key*/, const cx::Config& row) {
  return {encode(row.id())};
}
inline index_keys promotion_of(std::string_view /*key*/,
                               const cx::Config& row) {
  if (row.promoted_version() == 0)
    return {};
  return {encode("promote", row.promote_at_ms(), row.id())};
}
using configs_by_id = lookup_index<table_id{144}, id_of>;
using configs = table<table_id{143}, cx::Config, configs_by_id,
                      lookup_index<maintenance_table, promotion_of>>;

/// Contents are in a separate table with the same keys, so that lists do not
/// read them.
using versions = table<table_id{145}, cx::Version>;
inline constexpr table_id content_table{146};

using tenants = table<table_id{147}, cx::Tenant>;

/// For reading only. The shared tables also hold other changes and deliveries.
using proposal_index = changes::change_index;
using proposals = table<changes::change_table::id, cx::Proposal>;
using delivery_index = changes::delivery_index;
using deliveries = table<delivery_table, cx::Delivery>;

inline index_keys tenant_of(std::string_view /*key*/, const cx::Webhook& row) {
  return {encode(row.tenant(), row.id())};
}
using webhooks_by_tenant = lookup_index<table_id{151}, tenant_of>;
using webhooks = table<table_id{150}, cx::Webhook, webhooks_by_tenant>;

inline index_keys age_of(std::string_view key, const cx::Remembered& row) {
  return {encode(row.time_ms()) + std::string(key)};
}
using outcomes_by_age = lookup_index<table_id{154}, age_of>;
/// Key: actor, idempotency key.
using outcomes = table<table_id{153}, cx::Remembered, outcomes_by_age>;

using current_releases = table<release_table, cx::Release>;
/// Releases that are not mirrored to Nacos yet. Config 0 marks a deletion.
using unmirrored = table<table_id{155}, cx::Release>;

/// The last assigned ID of each kind, and the result of the last collection.
using changes::singles_table;
using collections = table<singles_table, cx::Collected>;
inline constexpr std::string_view last_collection = "collected";

inline std::optional<cx::Config> config_with(const state_reader& state,
                                             std::uint64_t id) {
  const auto key = state.get(configs_by_id::id, encode(id));
  return key ? configs::get(state, *key) : std::nullopt;
}

inline std::optional<cx::Version> with_content(const state_reader& state,
                                               std::uint64_t config,
                                               std::uint64_t version) {
  const auto key = version_key(config, version);
  auto row = versions::get(state, key);
  if (row)
    row->set_content(state.get(content_table, key).value_or(""));
  return row;
}

} // namespace muster::model::releases
