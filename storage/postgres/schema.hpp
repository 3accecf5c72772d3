#pragma once

#include <map>
#include <string>

#include "storage/postgres/connection.hpp"

/// Nacos' tables in PostgreSQL. Versions and plug-ins of Nacos differ in their
/// columns, and a table that is there is never altered. Throws as `connection`.
namespace muster::storage::postgres {

struct column_type {
  int width = 0; ///< in characters; 0: any number, or no text
  bool is_timestamp = false;
};
/// By column.
using column_types = std::map<std::string, column_type, std::less<>>;
/// By table.
using schema = std::map<std::string, column_types, std::less<>>;

/// Those of Nacos' tables that there are, and `muster_mirror`.
schema read_schema(connection& from);

/// Makes the missing tables, and moves sequences behind the ids in use.
void complete_schema(connection& in);

} // namespace muster::storage::postgres
