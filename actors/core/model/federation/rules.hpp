#pragma once

#include <cstddef>
#include <string_view>

#include "actors/core/model/apply_step.hpp"
#include "actors/core/model/federation/tables.hpp"
#include "actors/core/model/orphan_kind.hpp"
#include "actors/core/model/table.hpp"
#include "muster/federation.pb.h"

/// Applies the commands and queries of replication between datacenters.
namespace muster::model::federated {

namespace wire = pb::federation;

using site_table = table<site_table_id, wire::Site>;
using link_table = table<link_table_id, wire::Link>;
using home_table = table<home_table_id, wire::Home>;
inline constexpr std::string_view only_row = "site";

/// A query returns at most this many rows, and stops after this many bytes.
inline constexpr std::size_t page_rows_max = 500;
inline constexpr std::size_t page_bytes_max = std::size_t{2} << 20U;

/// Makes all streams of this cluster start again.
void restart_streams(const apply_step& step);
std::size_t count_rows(const state_reader& state, table_id table);

applied change_home(const apply_step& step, const wire::HomeChange& change);

applied mark_homes(const apply_step& step, const wire::Change::Homes& input);
applied copy_config(const apply_step& step, const wire::ConfigCopy& copy);
applied apply_conflict(const apply_step& step, const wire::ConfigCopy& kept);
applied discard_conflict(const apply_step& step, const wire::Conflict& named);
void read_configs(const state_reader& state, const wire::Read::Rows& query,
                  wire::Found& output);
void read_conflicts(const state_reader& state, const wire::Read::Rows& query,
                    wire::Found& output);
extern const orphan_kind markers_without_effect, versions_without_config;

applied copy_catalog(const apply_step& step,
                     const wire::Change::Catalog& input);
applied mark_stale(const apply_step& step,
                   const wire::Change::MarkStale& input);
void read_catalog(const state_reader& state, const wire::Read::Rows& query,
                  wire::Found& output);

} // namespace muster::model::federated
