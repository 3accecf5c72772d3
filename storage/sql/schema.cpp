#include "storage/sql/schema.hpp"

#include <algorithm>
#include <utility>

namespace muster::storage::sql {

namespace {
namespace planning {

struct table_plan {
  std::string name;
  std::string serial; ///< the column that a sequence fills, if there is one
  std::string columns;
  std::vector<std::string> indexes = {};
};

std::string listed(const std::string& type,
                   std::initializer_list<const char*> names) {
  std::string out;
  for (const char* name : names)
    out.append(", ").append(name).append(" ").append(type);
  return out;
}

/// Columns are as wide as an index allows, because Muster accepts longer names
/// than Nacos. MySQL's indexes hold 768 characters.
std::string key_column(const type_names& types, const std::string& name,
                       int width = 128) {
  return name + " "
         + (types.keys_need_width ? "varchar(" + std::to_string(width) + ")"
                                  : types.text)
         + " NOT NULL";
}

std::vector<table_plan> config_plans(const type_names& types) {
  const auto required = types.text + " NOT NULL";
  const auto key = key_column(types, "data_id", 384) + ", "
                   + key_column(types, "group_id") + ", "
                   + key_column(types, "tenant_id") + " DEFAULT ''";
  const auto version =
      key + listed(required, {"content"})
      + listed(types.text,
               {"md5", "app_name", "src_user", "src_ip", "encrypted_data_key"})
      + listed(types.local_time, {"gmt_create", "gmt_modified"});
  return {{"config_info", "id",
           version
               + listed(types.text,
                        {"c_desc", "c_use", "effect", "type", "c_schema"})
               + ", UNIQUE (data_id, group_id, tenant_id)"},
          {"config_info_gray", "id",
           version + ", " + key_column(types, "gray_name")
               + listed(required, {"gray_rule"})
               + ", UNIQUE (data_id, group_id, tenant_id, gray_name)"},
          {"config_tags_relation", "nid",
           key + ", id bigint NOT NULL, " + key_column(types, "tag_name", 512)
               + ", tag_type varchar(64), UNIQUE (id, tag_name, tag_type)"},
          {"his_config_info",
           "nid",
           version + ", id bigint NOT NULL, op_type char(10)"
               + listed(types.text, {"publish_type", "gray_name", "ext_info"}),
           {"data_id", "gmt_modified"}}};
}

std::vector<table_plan> ledger_plans(const type_names& types) {
  const auto required = types.text + " NOT NULL";
  const auto id = key_column(types, "id", 64) + " PRIMARY KEY";
  return {
      {"muster_rows", "", id + listed(required, {"digest"})},
      {"muster_pending",
       "",
       id + listed("integer NOT NULL", {"partition_id", "kind", "is_conflict"})
           + listed(required, {"record_key", "problem"}),
       {"partition_id"}},
      {"muster_tracked", "",
       "partition_id integer PRIMARY KEY, applied_index bigint NOT NULL"},
      {"muster_heartbeat", "", "id integer PRIMARY KEY, beats bigint NOT NULL"},
      {"muster_replaced", "id",
       "table_name " + required + listed(required, {"row_json"})
           + listed(types.instant, {"replaced_at"})}};
}

std::vector<table_plan> plans(const type_names& types) {
  const auto limits =
      " UNIQUE"
      + listed("bigint", {"quota", "\"usage\"", "max_size", "max_aggr_count",
                          "max_aggr_size", "max_history_count"})
      + listed(types.local_time, {"gmt_create", "gmt_modified"});
  const auto required = types.text + " NOT NULL";
  const auto user = key_column(types, "username", 256);
  const auto role = key_column(types, "role");
  auto out = config_plans(types);
  out.insert(
      out.end(),
      {{"tenant_info", "id",
        key_column(types, "kp") + ", " + key_column(types, "tenant_id")
            + listed(types.text,
                     {"tenant_name", "tenant_desc", "create_source"})
            + listed("bigint NOT NULL", {"gmt_create", "gmt_modified"})
            + ", UNIQUE (kp, tenant_id)"},
       {"group_capacity", "id", key_column(types, "group_id") + limits},
       {"tenant_capacity", "id", key_column(types, "tenant_id") + limits},
       {"users", "",
        user + " PRIMARY KEY" + listed(required, {"password"})
            + ", enabled boolean NOT NULL"},
       {"roles", "", user + ", " + role + ", PRIMARY KEY (username, role)"},
       {"permissions", "",
        role + ", " + key_column(types, "resource", 600) + ", "
            + key_column(types, "action", 32)
            + ", PRIMARY KEY (role, resource, action)"},
       {"muster_mirror", "",
        "partition_id integer PRIMARY KEY" + listed(required, {"cluster_id"})
            + ", applied_index bigint NOT NULL"
            + listed(required, {"public_tenant"})
            + listed(types.instant, {"written_at"})}});
  for (auto& plan : ledger_plans(types))
    out.push_back(std::move(plan));
  return out;
}

std::string creation(const type_names& types, const table_plan& plan) {
  auto out = "CREATE TABLE " + plan.name + " (";
  if (!plan.serial.empty())
    out += plan.serial + " " + types.serial + " PRIMARY KEY, ";
  out += plan.columns + ")" + types.table_options + ";";
  for (const auto& column : plan.indexes)
    out.append("CREATE INDEX " + plan.name + "_")
        .append(column + "_idx ON " + plan.name)
        .append(" (" + column + ");");
  return out;
}

} // namespace planning
} // namespace

schema read_schema(writer& from) {
  std::vector<std::string> names{"config_info_beta", "config_info_tag"};
  for (auto& plan : planning::plans(from.types()))
    names.push_back(std::move(plan.name));
  return from.describe(names);
}

bool is_ledger_table(const std::string& name) {
  return name.starts_with("muster_") && name != "muster_mirror";
}

bool has_ledger_tables(const schema& present) {
  return std::ranges::all_of(
      planning::ledger_plans({}),
      [&present](const auto& plan) { return present.contains(plan.name); });
}

void create_missing_tables(writer& in) {
  const auto types = in.types();
  const auto present = read_schema(in);
  std::string missing;
  for (const auto& plan : planning::plans(types))
    if (!present.contains(plan.name))
      missing += planning::creation(types, plan);
  if (!missing.empty())
    in.define(missing);
}

void complete_schema(writer& in) {
  const auto present = read_schema(in);
  for (const auto& plan : planning::plans(in.types()))
    if (present.contains(plan.name) && !plan.serial.empty())
      in.advance_sequence(plan.name, plan.serial);
  create_missing_tables(in);
}

} // namespace muster::storage::sql
