#pragma once

#include <memory>
#include <string>
#include <vector>

#include "storage/sql/session.hpp"

namespace muster::ctl::apollo {

/// One of Apollo's databases at one moment. Throws `state_error`.
class database {
public:
  /// `has_zone`: Apollo's servers took the times that they wrote to be of the
  /// zone that the session reads them in. Else the database's own word counts.
  database(std::unique_ptr<storage::sql::session> session, bool has_zone)
      : session_(std::move(session)), has_zone_(has_zone) {}

  bool has(const std::string& table) const { return !name_of(table).empty(); }

  /// The rows that are not deleted and meet `condition`, with their times as
  /// `created_ms` and `modified_ms`. `visit` may not ask the database.
  void each(const std::string& table, const std::string& condition,
            const storage::sql::row_visitor& visit,
            const std::string& order = "Id",
            const std::string& columns = "*") const;

  std::vector<storage::sql::row> all(const std::string& table,
                                     const std::string& condition = "TRUE",
                                     const std::string& order = "Id",
                                     const std::string& columns = "*") const;

private:
  /// Empty if there is none.
  std::string name_of(const std::string& table) const;

  std::unique_ptr<storage::sql::session> session_;
  bool has_zone_;
};

/// A literal of SQL that compares as the column does.
std::string literal(const std::string& text);

} // namespace muster::ctl::apollo
