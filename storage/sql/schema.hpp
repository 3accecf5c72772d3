#pragma once

#include "storage/sql/writer.hpp"

/// Nacos' tables. Their columns differ between Nacos versions and plugins, and
/// an existing table is never altered. The functions throw like `writer`.
namespace muster::storage::sql {

/// Reads the Nacos tables that exist, and `muster_mirror`.
schema read_schema(writer& from);

/// Creates the missing tables, and advances sequences past the IDs in use.
void complete_schema(writer& in);

} // namespace muster::storage::sql
