#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "actors/core/mirror/comparison.hpp"
#include "storage/sql/row_ledger.hpp"
#include "storage/sql/row_writer.hpp"

/// Compares Muster's data with its copy in an SQL database and updates the
/// copy.
namespace muster::storage::sql {

/// The totals of a transaction or a comparison.
struct findings {
  struct difference {
    std::string kind, name, problem;
  };
  /// A counter with its first few records.
  struct list {
    std::uint64_t count = 0;
    std::vector<difference> examples;

    void add(const imports::record& entry, std::string problem);
    void add(const list& more);
  };

  std::uint64_t compared = 0;
  list remaining; ///< differences that still exist
  list repaired;  ///< rewritten, although the cluster had not changed them
  list skipped;   ///< newly refused by the database
  list conflicts; ///< newly found to be another writer's
  bool pending_changed = false;
  log_index cursor; ///< the partition's, after a commit
};

/// Makes rows equal to the records of one partition, in the caller's
/// transaction, in call order and no later than `flush`. It reads each row
/// before it writes, so that it can leave those of other writers alone. Throws
/// like `writer`.
class reconciler {
public:
  /// The referenced objects must outlive this one.
  struct dependencies {
    writer& link;
    row_writer& rows;
    const state_reader& state;
    partition_id partition;
    mirror::repair allowed;
    /// An older version has written the rows, so the ledger does not know them.
    bool trusts_changed_rows = false;
  };
  enum class cause : std::uint8_t {
    change,
    /// The log shows that the cluster may have added or deleted it.
    sweep,
    comparison,
    /// Only removes the notes about a record that exists nowhere any more.
    cleanup,
  };

  explicit reconciler(dependencies with) : with_(with) {}

  void add(const imports::record& current, cause why);
  /// The same for a key that may have no record.
  void add(imports::record_kind kind, std::string_view key, cause why);
  void flush();
  const findings& found() const { return found_; }

private:
  struct item {
    imports::record one; ///< only the key, unless it is in the cluster
    std::string id;
    cause why = cause::change;
    mirror::row_facts facts = {};
    row_ledger::entry noted = {};
    mirror::row_action action = mirror::row_action::none;
    std::set<std::string> digests = {}; ///< of its rows
    std::uint64_t newest_row_ms = 0;
    bool has_unknown_row = false;
    bool has_other_content = false;
  };
  using items = std::vector<item>;

  void enqueue(const imports::record& entry, bool exists, cause why);
  void inspect(items& batch, const row_ledger& ledger, bool locks);
  void inspect_row(item& of, const imports::record& found);
  static bool is_noted(const item& entry);
  void decide(item& entry) const;
  void write(items& batch);
  void record_written(const item& entry, const std::string* refusal,
                      row_ledger& ledger);
  void record_unwritten(const item& entry, row_ledger& ledger);

  dependencies with_;
  items waiting_;
  std::set<std::string> waiting_ids_;
  std::size_t waiting_bytes_ = 0;
  findings found_;
};

} // namespace muster::storage::sql
