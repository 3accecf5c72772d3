#pragma once

#include <memory>
#include <stop_token>

#include "actors/core/base/database_url.hpp"
#include "storage/sql/writer.hpp"

namespace muster::storage::postgres {

/// Connects to the host that accepts writes, as `mirror_database::opener`.
std::unique_ptr<sql::writer> open_writer(const database_url& url,
                                         const std::stop_token& stop);

/// Opens a read-only snapshot of the database.
result<std::unique_ptr<sql::session>> open_snapshot(const database_url& url);

} // namespace muster::storage::postgres
