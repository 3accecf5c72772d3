#include "storage/sql/source.hpp"

#include "storage/sql/leftovers.hpp"
#include "storage/sql/rows.hpp"

namespace muster::storage::sql {

namespace {

using imports::record;

/// These expressions override the columns with the same names.
std::string times(const session& from) {
  return ", " + from.as_unix_ms("t.gmt_create") + " AS gmt_create, "
         + from.as_unix_ms("t.gmt_modified") + " AS gmt_modified";
}

/// The SQL condition that `table` has no row `o` for the config of row `t` for
/// which `also` holds.
std::string without_twin(const std::string& table, const std::string& also) {
  return " AND NOT EXISTS (SELECT 1 FROM " + table
         + " o WHERE o.data_id = t.data_id AND o.group_id = t.group_id"
           " AND COALESCE(NULLIF(o.tenant_id, ''), 'public')"
           " = COALESCE(NULLIF(t.tenant_id, ''), 'public') AND "
         + also + ")";
}

std::string tags_column(const session& from) {
  return ", (SELECT " + from.joined("r.tag_name", "r.nid")
         + " FROM config_tags_relation r WHERE r.id = t.id) AS config_tags";
}

std::string not_deleted(session& from, const std::string& table) {
  return "WHERE NOT (" + is_leftover(from, table) + ")";
}

/// Milliseconds in most schemas, but a timestamp in that of Nacos 3.2.
std::string namespace_time(session& from) {
  return sample_row(from, "tenant_info")["gmt_create"].contains(':')
             ? ", " + from.as_unix_ms("t.gmt_create") + " AS gmt_create"
             : "";
}

void read_table(session& from, const std::string& table,
                imports::record_kind kind, const std::string& more_columns,
                const std::string& clauses, const imports::record_sink& take) {
  if (from.has_table(table))
    from.select("SELECT t.*" + more_columns + " FROM " + table + " t "
                    + clauses,
                [&](const row& each) { must(take(to_record(kind, each))); });
}

} // namespace

std::string select_records(session& from, imports::record_kind kind) {
  std::string out = "SELECT t.*";
  if (kind == record::kConfig || kind == record::kGray)
    out += times(from);
  if (kind == record::kConfig)
    out += tags_column(from);
  return out + " FROM " + table_name(kind) + " t";
}

result<void> read_old_grays(session& from, const imports::record_sink& take) {
  return guarded([&] {
    const auto grays = table_name(record::kGray);
    for (const auto& [table, same_name] :
         {std::pair{"config_info_beta", "o.gray_name = 'beta'"},
          {"config_info_tag", "o.gray_name = CONCAT('tag_', t.tag_id)"}})
      read_table(
          from, table, record::kGray, times(from),
          not_deleted(from, table)
              + (from.has_table(grays) ? without_twin(grays, same_name) : ""),
          take);
  });
}

result<void> read_all(session& from, const imports::record_sink& take) {
  const auto read = [&](imports::record_kind kind, const std::string& columns,
                        const std::string& clauses) {
    read_table(from, table_name(kind), kind, columns, clauses, take);
  };
  return guarded([&] {
    if (!from.has_table("config_info"))
      throw state_error{{errc::failed_precondition,
                         "the database has no table config_info, so it is not "
                         "a Nacos database"}};
    read(record::kSpace, namespace_time(from),
         "WHERE kp = '1' AND tenant_id NOT IN ('', 'public')");
    for (const auto kind : {record::kUser, record::kRole, record::kPermission})
      read(kind, "", "");
    for (const auto kind : {record::kGroupCapacity, record::kSpaceCapacity})
      read(kind, times(from), "");
    auto columns = times(from);
    if (from.has_table("config_tags_relation"))
      columns += tags_column(from);
    // Nacos 3 may store a public config under both spellings. The newer one
    // wins.
    const std::string newer = "(o.gmt_modified, o.id) > (t.gmt_modified, t.id)";
    read(record::kConfig, columns,
         not_deleted(from, "config_info") + without_twin("config_info", newer));
    read(record::kGray, times(from),
         not_deleted(from, "config_info_gray")
             + without_twin("config_info_gray",
                            newer + " AND o.gray_name = t.gray_name"));
    must(read_old_grays(from, take));
    read(record::kHistory, times(from), "ORDER BY t.nid");
  });
}

} // namespace muster::storage::sql
