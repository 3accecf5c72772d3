#pragma once

#include "actors/core/model/import/records.hpp"
#include "storage/sql/session.hpp"

namespace muster::storage::sql {

/// Reads everything in a Nacos database, kind by kind: users before their
/// roles, configs before their gray releases, and history oldest first. Fails
/// with `failed_precondition` if it is not a Nacos database.
result<void> read_all(session& from, const imports::record_sink& take);

/// Returns the start of a query for whole records of a kind other than history.
/// The table's alias is `t`.
std::string select_records(session& from, imports::record_kind kind);

/// Reads the gray releases that exist only in the tables of Nacos before 2.5.
result<void> read_old_grays(session& from, const imports::record_sink& take);

} // namespace muster::storage::sql
