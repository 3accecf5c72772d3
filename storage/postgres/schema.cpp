#include "storage/postgres/schema.hpp"

#include "actors/core/base/text.hpp"

namespace muster::storage::postgres {

namespace {

struct table_plan {
  std::string name;
  std::string serial; ///< the column that a sequence fills, if there is one
  std::string columns;
  std::vector<std::string> indexes = {};
};

/// Text columns are unlimited, because Muster allows longer names than Nacos.
std::vector<table_plan> plans() {
  const std::string key = "data_id text NOT NULL, group_id text NOT NULL, "
                          "tenant_id text NOT NULL DEFAULT '', ";
  const std::string times = "gmt_create timestamp(3) NOT NULL DEFAULT now(), "
                            "gmt_modified timestamp(3) NOT NULL DEFAULT now()";
  const auto version = key
                       + "content text NOT NULL, md5 text, app_name text, "
                         "src_user text, src_ip text, encrypted_data_key text, "
                       + times;
  const auto limits = " text NOT NULL UNIQUE, quota bigint, usage bigint, "
                      "max_size bigint, max_aggr_count bigint, "
                      "max_aggr_size bigint, max_history_count bigint, "
                      + times;
  return {
      {"config_info", "id",
       version
           + ", c_desc text, c_use text, effect text, type text, "
             "c_schema text, UNIQUE (data_id, group_id, tenant_id)"},
      {"config_info_gray", "id",
       version
           + ", gray_name text NOT NULL, gray_rule text NOT NULL, "
             "UNIQUE (data_id, group_id, tenant_id, gray_name)"},
      {"config_tags_relation", "nid",
       key
           + "id bigint NOT NULL, tag_name text NOT NULL, tag_type text, "
             "UNIQUE (id, tag_name, tag_type)"},
      {"his_config_info",
       "nid",
       version
           + ", id bigint NOT NULL, op_type char(10), publish_type text, "
             "gray_name text, ext_info text",
       {"data_id", "gmt_modified"}},
      {"tenant_info", "id",
       "kp text NOT NULL, tenant_id text NOT NULL, tenant_name text, "
       "tenant_desc text, create_source text, gmt_create bigint NOT NULL, "
       "gmt_modified bigint NOT NULL, UNIQUE (kp, tenant_id)"},
      {"group_capacity", "id", "group_id" + limits},
      {"tenant_capacity", "id", "tenant_id" + limits},
      {"users", "",
       "username text PRIMARY KEY, password text NOT NULL, "
       "enabled boolean NOT NULL"},
      {"roles", "", "username text, role text, PRIMARY KEY (username, role)"},
      {"permissions", "",
       "role text, resource text, action text, "
       "PRIMARY KEY (role, resource, action)"},
      {"muster_mirror", "",
       "partition_id integer PRIMARY KEY, cluster_id text NOT NULL, "
       "applied_index bigint NOT NULL, public_tenant text NOT NULL, "
       "written_at timestamptz NOT NULL DEFAULT now()"}};
}

void create(connection& in, const table_plan& plan) {
  in.run("CREATE TABLE " + plan.name + " ("
         + (plan.serial.empty() ? "" : plan.serial + " bigserial PRIMARY KEY, ")
         + plan.columns + ")");
  for (const auto& column : plan.indexes)
    in.run("CREATE INDEX ON " + plan.name + " (" + column + ")");
}

/// Rows that were loaded with explicit IDs did not advance the sequence.
void advance_sequence(connection& in, const table_plan& plan) {
  in.run("SELECT setval(name, used) FROM (SELECT pg_get_serial_sequence('"
         + plan.name + "', '" + plan.serial + "')::regclass AS name, max("
         + plan.serial + ")::bigint AS used FROM " + plan.name
         + ") s WHERE used > nextval(name)");
}

} // namespace

schema read_schema(connection& from) {
  std::string names = "config_info_beta,config_info_tag";
  for (const auto& plan : plans())
    names.append(",").append(plan.name);
  schema out;
  for (const auto& each : from.run(
           "SELECT name, attname, CASE WHEN atttypid IN ('varchar'::regtype, "
           "'bpchar'::regtype) THEN greatest(atttypmod - 4, 0) END AS width, "
           "(SELECT typcategory FROM pg_type WHERE oid = atttypid) AS category "
           "FROM unnest('{"
           + names
           + "}'::text[]) name JOIN pg_attribute ON attrelid = "
             "to_regclass(name) WHERE attnum > 0 AND NOT attisdropped"))
    out[each.at("name")][each.at("attname")] = {
        .width = parse_number<int>(each.at("width")).value_or(0),
        .is_timestamp = each.at("category") == "D"};
  return out;
}

void complete_schema(connection& in) {
  for (const auto& plan : plans())
    if (!in.has_table(plan.name))
      create(in, plan);
    else if (!plan.serial.empty())
      advance_sequence(in, plan);
}

} // namespace muster::storage::postgres
