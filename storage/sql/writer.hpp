#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "storage/sql/session.hpp"

namespace muster::storage::sql {

struct column_type {
  int width = 0; ///< in characters; 0 if unlimited or not text
  bool is_timestamp = false;
  bool lacks_emoji = false; ///< it holds at most three bytes per character
};
/// Keyed by column name.
using column_types = std::map<std::string, column_type, std::less<>>;
/// Keyed by table name.
using schema = std::map<std::string, column_types, std::less<>>;

/// How MySQL or PostgreSQL spells the column types of new tables.
struct type_names {
  bool keys_need_width = false;
  std::string text, serial, local_time, instant, table_options;
};

/// A read-write SQL connection. It never reconnects on its own, which would
/// lose a transaction. Identifiers are quoted with double quotes.
///
/// All calls block until a timeout or a stop request at the latest, and throw
/// `state_error`. `out_of_range` means that the database cannot store a value;
/// after any other code, discard the connection. Not thread-safe.
class writer : public session {
public:
  enum class isolation : std::uint8_t { read_committed, repeatable_read };

  /// Returns the rows of the last statement.
  virtual std::vector<row> run(const std::string& statements) = 0;
  /// Like `select`, for rows of a few short columns.
  virtual void select_keys(const std::string& query,
                           const row_visitor& visit) = 0;
  virtual void begin(isolation level) = 0;
  /// Throws if the server has become read-only, even if the account is exempt.
  virtual void require_primary() = 0;

  /// Takes the lock under which a schema is claimed, until `unlock_schema` or
  /// the end of the connection. Returns false if another connection has it.
  virtual bool lock_schema(bool waits) = 0;
  virtual void unlock_schema() = 0;
  /// Describes those of the tables that exist.
  virtual schema describe(const std::vector<std::string>& tables) = 0;
  /// Runs statements that create tables. Some products must commit the
  /// transaction for that and begin another, so call it before any write.
  virtual void define(const std::string& statements) = 0;
  /// Makes new rows get IDs above those that were loaded explicitly.
  virtual void advance_sequence(const std::string& table,
                                const std::string& column) = 0;

  /// Returns the text as an SQL literal.
  virtual std::string quote(const std::string& text) = 0;
  /// Returns the expression for a time in milliseconds since the epoch.
  virtual std::string timestamp_of(const std::string& unix_ms) const = 0;
  /// Returns the condition that the texts are equal, whatever the collation.
  virtual std::string equals(const std::string& column,
                             const std::string& literal) const = 0;
  /// Returns the start of a DELETE that can use an index with a subquery.
  virtual std::string delete_from(const std::string& table) const = 0;
  virtual type_names types() const = 0;
};

} // namespace muster::storage::sql
