#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "storage/sql/rows.hpp"
#include "storage/sql/writer.hpp"

namespace muster::storage::sql {

/// Records that the database could not hold.
struct left_out {
  std::uint64_t count = 0;
  std::string first; ///< the first one's name and the reason
};

/// Writes records in the caller's transaction, in call order and no later than
/// `flush`. Rows are identified by their natural keys. It throws like
/// `writer`, except for a record that does not fit: that record is skipped,
/// and its old row is deleted so that it is not mistaken for current data.
class row_writer {
public:
  /// `public_tenant` is the spelling of the public namespace in new rows.
  row_writer(writer& to, const schema& tables, std::string public_tenant);

  void put(const imports::record& one);
  void remove(const imports::record& one);
  /// Removes all but the newest rows of a config's history.
  void prune(const imports::record& of, std::uint32_t kept);
  void flush();
  const left_out& skipped() const { return skipped_; }

private:
  using cells = std::vector<cell>;
  struct change {
    std::string name;
    std::string statements;
    std::string otherwise;
  };

  const column_types& columns_of(const std::string& table) const;
  std::string value_of(const cell& one, column_type column);
  std::string where(const cells& all);
  std::string writing(const imports::record& one, const cells& all);
  std::string tagging(const imports::record& one, const std::string& found);
  std::string untagging(const std::string& found) const;
  std::string old_gray_removal(const std::string& name, cells all);
  std::string removal(const imports::record& one, const cells& all);
  void add(change one);
  result<void> attempt(const std::string& statements);
  void skip(const std::string& name, const error& why);

  writer& to_;
  const schema& tables_;
  std::string public_tenant_;
  std::uint64_t now_ms_;
  std::vector<change> waiting_;
  std::size_t waiting_bytes_ = 0;
  left_out skipped_;
};

} // namespace muster::storage::sql
