#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/model/import/records.hpp"

/// Reconciles the mirror (the SQL database that Muster copies its data to) with
/// the cluster's tables, row by row. Reading the tables throws `state_error`.
namespace muster::mirror {

/// Returns the record's key in its table. Both spellings of a permission for
/// the public namespace have the same one, because they share their rows.
std::string mirrored_key(const imports::record& row);

/// Returns the cluster's record with such a key.
std::optional<imports::record> find_record(const state_reader& state,
                                           imports::record_kind kind,
                                           std::string_view key);

/// Whether `test` accepts a version of this config or gray that the cluster
/// replaced or deleted after `found` was written. A restored dump has such
/// rows.
bool was_replaced(const state_reader& state, const imports::record& found,
                  const std::function<bool(const imports::record&)>& test);

enum class repair : std::uint8_t {
  none,
  safe, ///< replaces only what came from this cluster
  all,
};

/// What is known about one key.
struct row_facts {
  bool is_in_cluster = false;
  bool is_in_database = false;
  /// The cluster has changed it since the mirror's last transaction.
  bool has_changed = false;
  /// The database has the cluster's current version.
  bool is_equal = false;
  /// The database has what the mirror last wrote, or an earlier version.
  bool is_from_cluster = false;
};

enum class row_action : std::uint8_t {
  none,
  /// Writes the cluster's record, or deletes the row if there is none.
  write,
  /// The same, after saving a copy of another writer's row.
  save_and_write,
  /// Leaves a difference that `repair::safe` would remove.
  report,
  /// Leaves another writer's row.
  conflict,
};

row_action action_for(const row_facts& row, repair allowed);

} // namespace muster::mirror
