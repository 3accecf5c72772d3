#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/import/records.hpp"
#include "storage/sql/session.hpp"

/// Converts rows of Nacos' tables to records and back, without I/O.
namespace muster::storage::sql {

std::string table_name(imports::record_kind kind);

/// Columns that the row lacks are empty; a config's tags are the column
/// `config_tags`. A gray release may come from the old beta and tag tables.
imports::record to_record(imports::record_kind kind, const row& from);

struct cell {
  enum class role : std::uint8_t {
    key,
    tenant,   ///< a key in which the public namespace has several spellings
    resource, ///< a key that may start with such a spelling
    exact,
    remark, ///< may be truncated to fit
    json,   ///< may lose characters that the column lacks, but not its end
    time,   ///< milliseconds, for a column of timestamps
  };
  std::string_view column;
  std::string value;
  role is = role::exact;

  bool is_key() const {
    return is == role::key || is == role::tenant || is == role::resource;
  }
};

/// Returns all columns except the IDs. `now_ms` replaces a time that Muster
/// does not store.
std::vector<cell> to_cells(const imports::record& from, std::uint64_t now_ms);

} // namespace muster::storage::sql
