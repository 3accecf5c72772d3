#pragma once

#include <memory>
#include <stop_token>

#include "actors/core/base/database_url.hpp"
#include "storage/sql/writer.hpp"

namespace muster::storage::postgres {

/// Connects to the PostgreSQL host of the URL that accepts writes.
std::unique_ptr<sql::writer> open_writer(const database_url& url,
                                         const std::stop_token& stop);

/// Opens a read-only snapshot of the database.
result<std::unique_ptr<sql::session>> open_snapshot(const database_url& url);

} // namespace muster::storage::postgres
