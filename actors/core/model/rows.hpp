#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/state_view.hpp"
#include "muster/query.pb.h"

/// Rows of any kind.
namespace muster::model {

bool has_rows(const state_reader& state, table_id table,
              std::string_view prefix);

/// The keys of all rows that begin with `prefix`.
std::vector<std::string> keys_below(const state_reader& state, table_id table,
                                    std::string_view prefix);

/// What the rows say that begin with `prefix`: of an index, the keys of the
/// rows that it leads to.
std::vector<std::string> values_below(const state_reader& state, table_id table,
                                      std::string_view prefix);

/// Rows of these tables: those that are named, or else a page of all, table
/// after table, each in the order of its keys.
void read_rows(const state_reader& state, std::span<const table_id> tables,
               const pb::RowsRead& what, pb::Rows& answer);

} // namespace muster::model
