#pragma once

#include <map>
#include <string>

#include "storage/postgres/connection.hpp"

/// Nacos' tables in PostgreSQL. Their columns differ between Nacos versions and
/// plugins, and an existing table is never altered. The functions throw like
/// `connection`.
namespace muster::storage::postgres {

struct column_type {
  int width = 0; ///< in characters; 0 if unlimited or not text
  bool is_timestamp = false;
};
/// Keyed by column name.
using column_types = std::map<std::string, column_type, std::less<>>;
/// Keyed by table name.
using schema = std::map<std::string, column_types, std::less<>>;

/// Reads the Nacos tables that exist, and `muster_mirror`.
schema read_schema(connection& from);

/// Creates the missing tables, and advances sequences past the IDs in use.
void complete_schema(connection& in);

} // namespace muster::storage::postgres
