#pragma once

#include "storage/sql/writer.hpp"

/// Reads and creates Nacos' tables in the mirror, the SQL database that Muster
/// copies its data to. Their columns differ between Nacos versions and plugins,
/// and an existing table is never altered. The functions throw like `writer`.
namespace muster::storage::sql {

/// Reads the Nacos tables that exist, and Muster's own.
schema read_schema(writer& from);

/// Whether the table holds the mirror's notes about rows. Older versions did
/// not create these.
bool is_ledger_table(const std::string& name);
bool has_ledger_tables(const schema& present);

/// Creates the missing tables without reading the others.
void create_missing_tables(writer& in);

/// Creates the missing tables, and advances sequences past the IDs in use.
void complete_schema(writer& in);

} // namespace muster::storage::sql
