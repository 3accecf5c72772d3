#pragma once

#include <memory>
#include <string>
#include <vector>

#include "storage/sql/session.hpp"

namespace muster::ctl::apollo {

/// A snapshot of one of Apollo's databases. Throws `state_error`.
class database {
public:
  /// If `has_zone` is set, Apollo's servers wrote their timestamps in the
  /// session's time zone. Otherwise the database's own conversion is used.
  database(std::unique_ptr<storage::sql::session> session, bool has_zone)
      : session_(std::move(session)), has_zone_(has_zone) {}

  bool has(const std::string& table) const { return !name_of(table).empty(); }

  /// Visits the rows that are not deleted and meet `condition`, with their
  /// times as `created_ms` and `modified_ms`. `visit` must not query the
  /// database.
  void each(const std::string& table, const std::string& condition,
            const storage::sql::row_visitor& visit,
            const std::string& order = "Id",
            const std::string& columns = "*") const;

  std::vector<storage::sql::row> all(const std::string& table,
                                     const std::string& condition = "TRUE",
                                     const std::string& order = "Id",
                                     const std::string& columns = "*") const;

private:
  /// Returns "" if the table does not exist.
  std::string name_of(const std::string& table) const;

  std::unique_ptr<storage::sql::session> session_;
  bool has_zone_;
};

/// Returns an SQL literal that compares with the column's collation.
std::string literal(const std::string& text);

} // namespace muster::ctl::apollo
