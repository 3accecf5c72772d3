#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/core/model/import/records.hpp"
#include "storage/sql/writer.hpp"

/// Tracks the rows of the mirror, the SQL database that Muster copies data to.
namespace muster::storage::sql {

/// Identifies a record in Muster's own tables. IDs of history sort by age.
std::string ledger_id(const imports::record& item);

/// Returns one digest for the digests of a key's rows, or "" if it has none.
std::string combined_digest(const std::set<std::string>& rows);

/// The mirror's notes about records, which change in the same transaction as
/// their rows. `muster_rows` has a digest of what the mirror last wrote, which
/// reveals other writers. `muster_pending` lists what could not be written.
/// Throws like `writer`.
class row_ledger {
public:
  struct entry {
    std::string digest;  ///< empty if the mirror has no row for the record
    std::string problem; ///< empty unless the record is pending
    bool is_conflict = false;
  };

  /// Reads the entries of these records.
  row_ledger(writer& in, const std::vector<std::string>& ids);

  entry find(const std::string& id) const;
  /// Call these at most once for each record. They take effect with `save`.
  void set_digest(const std::string& id, const std::string& digest);
  void set_pending(const imports::record& item, partition_id partition,
                   const std::string& problem, bool is_conflict);
  void clear_pending(const std::string& id);
  /// Returns whether the pending records have changed.
  bool save();

private:
  writer& in_;
  std::map<std::string, entry> entries_;
  /// One statement for each ID: for a list, MySQL may scan the table and wait
  /// for the locks of other partitions.
  std::string removals_;
  bool removes_pending_ = false;
  std::string new_digests_, new_pending_; ///< lists of values
};

struct pending_record {
  std::string id;
  imports::record_kind kind{};
  std::string key;
};

/// Returns up to `most` pending records with IDs above `after`, in order.
std::vector<pending_record> list_pending(writer& in, partition_id partition,
                                         const std::string& after,
                                         std::size_t most);

} // namespace muster::storage::sql
