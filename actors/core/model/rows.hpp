#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/state_view.hpp"
#include "muster/query.pb.h"

/// Table-independent helpers for reading rows.
namespace muster::model {

bool has_rows(const state_reader& state, table_id table,
              std::string_view prefix);

/// Returns the keys of all rows whose key starts with `prefix`.
std::vector<std::string> keys_below(const state_reader& state, table_id table,
                                    std::string_view prefix);

/// Returns the values of those rows. For an index, these are the keys of the
/// rows that it points to.
std::vector<std::string> values_below(const state_reader& state, table_id table,
                                      std::string_view prefix);

/// Reads the named rows of these tables, or else one page of all their rows, in
/// order of table and key.
void read_rows(const state_reader& state, std::span<const table_id> tables,
               const pb::RowsRead& query, pb::Rows& output);

} // namespace muster::model
