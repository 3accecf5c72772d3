#pragma once

#include "actors/core/model/import/records.hpp"
#include "storage/sql/session.hpp"

namespace muster::storage::sql {

/// All that a database of Nacos holds, kind after kind: users before their
/// roles, configs before their grays, history oldest first.
/// `failed_precondition` if it is none of Nacos.
result<void> read_all(session& from, const imports::record_sink& take);

/// Of that, the grays which only the tables of Nacos before 2.5 have.
result<void> read_old_grays(session& from, const imports::record_sink& take);

} // namespace muster::storage::sql
