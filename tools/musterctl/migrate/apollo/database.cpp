#include "tools/musterctl/migrate/apollo/database.hpp"

#include "actors/core/base/hex.hpp"
#include "actors/core/model/apollo/names.hpp"

namespace muster::ctl::apollo {

using storage::sql::row;

std::string database::name_of(const std::string& table) const {
  // Servers with `lower_case_table_names` use the second spelling.
  for (const auto& name : {table, model::apollo::lower(table)})
    if (session_->has_table(name))
      return name;
  return {};
}

void database::each(const std::string& table, const std::string& condition,
                    const storage::sql::row_visitor& visit,
                    const std::string& order,
                    const std::string& columns) const {
  const auto name = name_of(table);
  if (name.empty())
    throw state_error{
        {errc::failed_precondition, "the database has no table " + table}};
  const auto time = [this](const std::string& column) {
    return has_zone_ ? session_->as_unix_ms(column)
                     : "FLOOR(UNIX_TIMESTAMP(" + column + ") * 1000)";
  };
  session_->select("SELECT " + columns + ", " + time("DataChange_CreatedTime")
                       + " AS created_ms, " + time("DataChange_LastTime")
                       + " AS modified_ms FROM `" + name
                       + "` WHERE IsDeleted = 0 AND " + condition + " ORDER BY "
                       + order,
                   visit);
}

std::vector<row> database::all(const std::string& table,
                               const std::string& condition,
                               const std::string& order,
                               const std::string& columns) const {
  std::vector<row> rows;
  each(
      table, condition, [&](const row& one) { rows.push_back(one); }, order,
      columns);
  return rows;
}

std::string literal(const std::string& text) {
  return "_utf8mb4 X'" + to_hex(text) + "'";
}

} // namespace muster::ctl::apollo
