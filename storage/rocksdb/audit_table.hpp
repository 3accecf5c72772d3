#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string_view>

#include "actors/core/audit/ports.hpp"

namespace rocksdb {
class DB;
class Env;
class Status;
} // namespace rocksdb

namespace muster::storage {

/// Stores the audit records in a separate database. Nothing else in the data
/// directory depends on it, so versions that do not know it can open the rest.
///
///   f             -> format version
///   h hour(4)     -> AuditCounts for that hour
///   r id(8)       -> AuditRecord
///
/// Numbers are big endian. The database is opened on first use and reopened
/// after an error; a node can run without it. One thread owns the object.
class audit_table final : public audit::table {
public:
  explicit audit_table(std::filesystem::path directory);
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

private:
  result<void> open();
  result<void> check_format();
  result<void> find_highest();
  std::uint64_t next_id(std::uint64_t time_ms);
  bool has_hour_before(std::uint64_t id) const;
  /// Converts RocksDB's status. An error closes the database, so no iterator
  /// may be open.
  result<void> checked(const rocksdb::Status& status, std::string_view subject);

  const std::filesystem::path directory_;
  std::unique_ptr<rocksdb::Env> environment_;
  std::unique_ptr<rocksdb::DB> db_;
  std::uint64_t last_ = 0;    ///< the ID assigned last
  std::uint64_t highest_ = 0; ///< the highest ID so far
};

} // namespace muster::storage
