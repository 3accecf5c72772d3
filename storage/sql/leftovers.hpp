#pragma once

#include <string>

#include "storage/sql/session.hpp"

/// Detects obsolete rows in a Nacos SQL database, so that imports skip them.
namespace muster::storage::sql {

/// An upgraded Nacos keeps its old rows: those with the tenant '' next to the
/// new ones with 'public', and the tables of betas and tags. With its
/// compatibility modes off, it deletes only the new rows.
///
/// Returns the SQL condition that row `t` of `table` is such an old row of
/// something that was deleted. It holds only if the database shows the
/// deletion, because losing a config is worse than reviving one. Throws like
/// `session`.
std::string is_leftover(session& from, const std::string& table);

/// The columns of any one row of `table`; empty if there is no row or table.
row sample_row(session& from, const std::string& table);

} // namespace muster::storage::sql
