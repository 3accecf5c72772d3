#include "storage/sql/leftovers.hpp"

namespace muster::storage::sql {

namespace {

constexpr const char* never = "1 = 0";

/// The SQL condition that row `other` belongs to the config of row `t`.
std::string same_config(const std::string& other) {
  return other + ".data_id = t.data_id AND " + other
         + ".group_id = t.group_id AND COALESCE(NULLIF(" + other
         + ".tenant_id, ''), 'public')"
           " = COALESCE(NULLIF(t.tenant_id, ''), 'public')";
}

/// The SQL condition that the history of row `t` ends with a deletion `h` for
/// which `also` holds. `gray` is the expression for the row's gray name, or
/// empty for a formal config.
std::string deleted_in_history(session& from, const std::string& gray,
                               const std::string& also) {
  const auto columns = sample_row(from, "his_config_info");
  const bool has_types = columns.contains("publish_type");
  const bool has_names = columns.contains("gray_name");
  const bool has_grays =
      has_types && (has_names || columns.contains("ext_info"));
  if (!columns.contains("op_type") || (!gray.empty() && !has_grays))
    return never;
  const auto entries = [&](const std::string& alias) {
    auto out = "SELECT 1 FROM his_config_info " + alias + " WHERE "
               + same_config(alias);
    if (has_types)
      out += " AND COALESCE(" + alias + ".publish_type, '') "
             + (gray.empty() ? "<>" : "=") + " 'gray'";
    if (gray.empty())
      return out;
    if (has_names)
      return out + " AND " + alias + ".gray_name = " + gray;
    return out + R"( AND POSITION(CONCAT('"gray_name":"', )" + gray
           + R"(, '"') IN )" + alias + ".ext_info) > 0";
  };
  // Times alone cannot order a deletion and a publication in the same second.
  return "EXISTS (" + entries("h") + also
         + " AND h.op_type LIKE 'D%' AND h.gmt_modified >= t.gmt_modified"
           " AND NOT EXISTS ("
         + entries("l") + " AND l.nid > h.nid AND l.op_type NOT LIKE 'D%'))";
}

} // namespace

row sample_row(session& from, const std::string& table) {
  row out;
  if (from.has_table(table))
    from.select("SELECT * FROM " + table + " LIMIT 1",
                [&out](const row& one) { out = one; });
  return out;
}

std::string is_leftover(session& from, const std::string& table) {
  if (table == "config_info_beta")
    return deleted_in_history(from, "'beta'", "");
  if (table == "config_info_tag")
    return deleted_in_history(from, "CONCAT('tag_', t.tag_id)", "");
  const bool is_gray = table == "config_info_gray";
  auto deleted = deleted_in_history(from, is_gray ? "t.gray_name" : "",
                                    " AND h.tenant_id = 'public'");
  // Nacos signs the copies that it makes for 2.x servers. A copy without its
  // original shows the deletion even after the history has expired.
  if (sample_row(from, table).contains("src_user"))
    deleted += " OR (COALESCE(t.src_user, '') = 'nacos_namespace_migrate' AND "
               "EXISTS (SELECT 1 FROM config_info WHERE tenant_id = 'public'))";
  return "COALESCE(t.tenant_id, '') = '' AND NOT EXISTS (SELECT 1 FROM " + table
         + " p WHERE p.tenant_id = 'public' AND " + same_config("p")
         + (is_gray ? " AND p.gray_name = t.gray_name" : "") + ") AND ("
         + deleted + ")";
}

} // namespace muster::storage::sql
