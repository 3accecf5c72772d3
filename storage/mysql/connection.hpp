#pragma once

#include <memory>

#include "actors/core/base/database_url.hpp"
#include "storage/sql/session.hpp"

namespace muster::storage::mysql {

/// The database at the URL's first host as of this moment, read-only.
///
/// Most servers know no names of time zones, so the URL's zone becomes that of
/// this process: call it while no other thread runs.
result<std::unique_ptr<sql::session>> open_snapshot(const database_url& url);

} // namespace muster::storage::mysql
