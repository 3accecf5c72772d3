#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>

#include "actors/core/audit/indexed_table.hpp"
#include "storage/rocksdb/recent_audit_ids.hpp"

namespace rocksdb {
class DB;
class Env;
class Status;
} // namespace rocksdb

namespace muster::storage {

/// Stores the audit records in a separate database. Nothing else in the data
/// directory depends on it, so versions that do not know it can open the rest.
///
///   d id(8)       -> AuditRecord of a data write, under a size limit
///   f             -> format version
///   h hour(4)     -> AuditCounts for that hour
///   r id(8)       -> AuditRecord
///
/// Numbers are big endian. The database is opened on first use and reopened
/// after an error; a node can run without it. One thread owns the object.
class audit_table final : public audit::indexed_table {
public:
  /// `bytes_max` limits the keys and values of the records, unless it is 0.
  /// Administrative records can take nine tenths of it, and data writes get
  /// what those leave.
  explicit audit_table(std::filesystem::path directory,
                       std::uint64_t bytes_max = 0);
  ~audit_table() override;
  audit_table(const audit_table&) = delete;
  audit_table& operator=(const audit_table&) = delete;

  result<void> add(std::span<pb::AuditRecord> records) override;
  result<void> sync() override;
  result<void> forget_before(wall_time first) override;
  result<void>
  visit(wall_time first, wall_time last,
        const std::function<bool(const pb::AuditRecord&)>& each) override;
  result<std::optional<pb::AuditRecord>> find(std::uint64_t id) override;
  result<pb::AuditCounts> count(wall_time first) override;

  result<std::optional<audit::range_count>>
  count_range(const audit::record_range& range, std::size_t limit) override;
  bool separates_data_writes() const override { return bytes_max_ != 0; }
  result<void> visit_administrative(
      wall_time first, wall_time last,
      const std::function<bool(const pb::AuditRecord&)>& each) override;
  result<audit::trim_step> trim() override;

  /// How many records all scans have passed.
  std::uint64_t rows_scanned() const noexcept { return rows_scanned_; }

private:
  /// The records with one key prefix. Their size is measured again after each
  /// opening, from the oldest on, because older versions do not track it.
  struct section {
    char prefix;
    std::uint64_t measured_before = 0; ///< an ID
    std::uint64_t bytes = 0;           ///< of the measured records
    std::uint64_t first_id = 0;        ///< no record has a lower one
  };
  /// Receives an ID and a serialized record, and returns whether to continue.
  using row_visitor =
      std::function<bool(const section&, std::uint64_t, std::string_view)>;

  /// Both visit the IDs from `begin` on and below `end`.
  result<void> scan_forward(const section& in, std::uint64_t begin,
                            std::uint64_t end, const row_visitor& each);
  result<void> scan_backward(std::uint64_t begin, std::uint64_t end,
                             bool with_data_writes, const row_visitor& each);
  result<void>
  visit_records(wall_time first, wall_time last, bool with_data_writes,
                const std::function<bool(const pb::AuditRecord&)>& each);
  /// Measures the next `rows_max` records, and moves the data writes among them
  /// to their own section.
  result<void> measure(section& part, std::size_t rows_max);
  /// Deletes some of the oldest records if the section is larger than
  /// `allowed_bytes`. Returns their number.
  result<std::uint64_t> evict(section& part, std::uint64_t allowed_bytes,
                              std::size_t rows_max);
  result<void> delete_before(section& part, std::uint64_t end);
  bool has_id(std::uint64_t id) const;

  result<void> open();
  result<void> check_format();
  result<void> find_highest();
  std::uint64_t next_id(std::uint64_t time_ms);
  bool has_hour_before(std::uint64_t id) const;
  /// Converts RocksDB's status. An error closes the database, so no iterator
  /// may be open.
  result<void> checked(const rocksdb::Status& status, std::string_view subject);

  const std::filesystem::path directory_;
  const std::uint64_t bytes_max_;
  std::unique_ptr<rocksdb::Env> environment_;
  std::unique_ptr<rocksdb::DB> db_;
  std::uint64_t last_ = 0;    ///< the ID assigned last
  std::uint64_t highest_ = 0; ///< the highest ID so far
  section general_{'r'};
  section data_writes_{'d'};
  std::optional<recent_audit_ids> recent_; ///< loaded by the first search
  std::size_t added_since_trim_ = 0;
  std::uint64_t rows_scanned_ = 0;
};

} // namespace muster::storage
