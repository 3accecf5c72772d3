#pragma once

#include <memory>

#include "actors/core/base/database_url.hpp"
#include "storage/sql/session.hpp"

namespace muster::storage::mysql {

/// Opens a read-only snapshot of the database at the URL's first host.
///
/// Most servers do not know time zone names, so this sets the process's time
/// zone to the URL's. Call it while no other thread is running.
result<std::unique_ptr<sql::session>> open_snapshot(const database_url& url);

} // namespace muster::storage::mysql
