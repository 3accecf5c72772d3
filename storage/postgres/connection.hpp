#pragma once

#include <cstdint>
#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include "actors/core/base/database_url.hpp"
#include "storage/sql/session.hpp"

namespace muster::storage::postgres {

/// One PostgreSQL connection. It never reconnects on its own, which would lose
/// a transaction.
///
/// All calls block until a timeout or `stop` at the latest, and throw
/// `state_error`. `out_of_range` means that the database cannot store a value;
/// after any other code, discard the connection. Not thread-safe.
class connection final : public sql::session {
public:
  enum class purpose : std::uint8_t { read, write };

  connection(const database_url& url, purpose to, const std::stop_token& stop);
  ~connection() override;

  /// Returns the rows of the last statement.
  std::vector<sql::row> run(const std::string& statements);
  /// Returns the text as an SQL literal.
  std::string quote(const std::string& text);
  /// `visit` may run statements, but must not call this function.
  void stream(const std::string& query, std::size_t rows_at_once,
              const sql::row_visitor& visit);

  bool has_table(const std::string& name) override;
  void select(const std::string& query, const sql::row_visitor& visit) override;
  std::string as_unix_ms(const std::string& column) const override;
  std::string joined(const std::string& column,
                     const std::string& order) const override;

private:
  struct link;
  std::unique_ptr<link> link_;
};

/// Opens a read-only snapshot of the database.
result<std::unique_ptr<sql::session>> open_snapshot(const database_url& url);

} // namespace muster::storage::postgres
