#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "storage/sql/rows.hpp"
#include "storage/sql/writer.hpp"

/// Writes Muster's configs, namespaces and accounts to Nacos' SQL tables.
namespace muster::storage::sql {

/// Writes records in the caller's transaction, in call order and no later than
/// `flush`. Rows are identified by their natural keys. It throws like
/// `writer`, except for a value that does not fit: that record or tag is
/// skipped, and the record's old row stays.
class row_writer {
public:
  /// The most keys for one call of `read`.
  static constexpr std::size_t keys_at_once = 100;
  using keys = std::span<const imports::record* const>;
  /// `at` is the index of the row's key.
  using found_visitor = std::function<void(
      std::size_t at, const imports::record& found, const row& columns)>;

  /// `public_tenant` is the spelling of the public namespace in new rows.
  row_writer(writer& to, const schema& tables, std::string public_tenant);

  void put(const imports::record& item);
  void remove(const imports::record& item);
  /// Removes all but the newest rows of a config's history.
  void prune(const imports::record& of, std::uint32_t kept);
  void flush();
  /// Returns why records were skipped, by their `ledger_id`.
  std::map<std::string, std::string> take_refusals() {
    return std::exchange(refusals_, {});
  }

  /// Visits the rows with these keys, except history. A row may be visited
  /// twice. The visitor must not use the connection.
  void read(keys requested, bool locks, const found_visitor& visit);
  /// Copies the record's rows to `muster_replaced`. False if they do not fit.
  bool save_copy(const imports::record& item);

  /// Returns a digest of a row's values, without its key, times and author.
  std::string digest(const imports::record& found) const;
  /// Whether the row has what the table can hold of `current`.
  bool stores(const imports::record& found,
              const imports::record& current) const;

private:
  using cells = std::vector<cell>;
  struct change {
    std::string id;
    std::string statements;
    /// The statement of each tag, which can fail on its own.
    std::vector<std::string> tags = {};
  };

  const column_types& columns_of(const std::string& table) const;
  std::string value_of(const cell& cell, column_type column);
  std::string condition(const cells& all);
  std::string where(const cells& all) { return " WHERE " + condition(all); }
  std::string writing(const imports::record& item, const cells& all);
  void add_tags(const imports::record& item, const std::string& found,
                change& to);
  std::string untagging(const std::string& found) const;
  std::string old_gray_removal(const std::string& name, cells all);
  std::string removal(const imports::record& item, const cells& all);
  imports::record as_stored(const imports::record& item) const;
  bool read_where(imports::record_kind kind,
                  std::span<const std::string> conditions, bool locks,
                  const row_visitor& visit);
  void add(change update);
  result<void> attempt(const std::string& statements);

  writer& to_;
  const schema& tables_;
  std::string public_tenant_;
  std::uint64_t now_ms_;
  std::vector<change> waiting_;
  std::size_t waiting_bytes_ = 0;
  std::map<std::string, std::string> refusals_;
};

} // namespace muster::storage::sql
