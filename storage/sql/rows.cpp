#include "storage/sql/rows.hpp"

#include <limits>

#include <boost/json.hpp>

#include "actors/core/base/md5.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/config/fields.hpp"
#include "actors/core/model/config/records.hpp"
#include "actors/core/model/keys.hpp"

namespace muster::storage::sql {

namespace {

namespace json = boost::json;
using imports::record;
using role = cell::role;

/// Prefixes a disabled user's hash, so that no password matches but the hash is
/// kept.
constexpr char locked = '!';

std::string text(const row& from, std::string_view column,
                 std::string_view if_empty = {}) {
  const auto found = from.find(column);
  return found == from.end() || found->second.empty() ? std::string(if_empty)
                                                      : to_utf8(found->second);
}

std::uint64_t number(const row& from, std::string_view column) {
  return parse_number<std::uint64_t>(text(from, column)).value_or(0);
}

/// Returns the fields of a JSON object in a column, or none for other content.
row members(const row& from, std::string_view column) {
  boost::system::error_code broken;
  const auto parsed = json::parse(text(from, column), broken);
  row out;
  if (const auto* all = parsed.if_object())
    for (const auto& each : *all)
      if (const auto& value = each.value(); !value.is_null())
        out[std::string(each.key())] = value.is_string()
                                           ? std::string(value.get_string())
                                           : json::serialize(value);
  return out;
}

void read_version(const row& from, record& whole, auto& into) {
  auto& key = *whole.mutable_key();
  key.set_namespace_id(text(from, "tenant_id", public_namespace));
  key.set_group(text(from, "group_id"));
  key.set_data_id(text(from, "data_id"));
  into.set_content(text(from, "content"));
  // The md5 column is stale if someone edited the content with SQL.
  into.set_md5(plain_md5_hex(into.content()));
  into.set_app_name(text(from, "app_name"));
  into.set_encrypted_data_key(text(from, "encrypted_data_key"));
  into.set_user(text(from, "src_user"));
  into.set_source_ip(text(from, "src_ip"));
  into.set_create_time_ms(number(from, "gmt_create"));
}

void read_details(const row& from, auto& into) {
  into.set_type(text(from, "type", "text"));
  into.set_tags(text(from, "config_tags"));
  for (const auto& field : model::detail_fields)
    field.edit(into) = text(from, field.about.sql_column);
}

void read_gray(const row& from, record& out) {
  auto& gray = *out.mutable_gray();
  read_version(from, out, gray);
  gray.set_modify_time_ms(number(from, "gmt_modified"));
  if (from.contains("gray_name")) {
    const auto rule = members(from, "gray_rule");
    out.set_name(text(from, "gray_name"));
    gray.set_rule_type(text(rule, "type"));
    gray.set_rule_version(text(rule, "version"));
    gray.set_expression(text(rule, "expr"));
    gray.set_priority(
        parse_number<std::int32_t>(text(rule, "priority")).value_or(0));
    return;
  }
  const bool is_tag = from.contains("tag_id");
  gray.set_rule_type(is_tag ? "tag" : "beta");
  gray.set_rule_version("1.0.0");
  gray.set_expression(text(from, is_tag ? "tag_id" : "beta_ips"));
  gray.set_priority(std::numeric_limits<std::int32_t>::max()
                    - (is_tag ? 1 : 0));
  out.set_name(is_tag ? "tag_" + gray.expression() : "beta");
}

void read_history(const row& from, record& out) {
  auto& change = *out.mutable_history();
  const auto more = members(from, "ext_info");
  read_version(from, out, change);
  read_details(more, change);
  change.set_source_nid(number(from, "nid"));
  change.set_change_time_ms(number(from, "gmt_modified"));
  const auto padded = text(from, "op_type");
  change.set_op(padded.substr(0, padded.find(' ')));
  change.set_publish_type(text(from, "publish_type", "formal"));
  change.set_gray_name(text(from, "gray_name", text(more, "gray_name")));
  change.set_gray_rule(text(more, "gray_rule"));
}

void read_user(const row& from, record& out) {
  out.set_name(text(from, "username"));
  const auto enabled = text(from, "enabled");
  // Nacos' placeholder accounts for directory users share one preset password.
  const bool is_locked =
      enabled == "0" || enabled == "f" || out.name().starts_with("LDAP_");
  auto& hash = *out.mutable_user()->mutable_password_hash();
  if (is_locked)
    hash += locked;
  hash += text(from, "password");
}

void read_capacity(const row& from, pb::CapacityRecord& into) {
  into.set_quota(number(from, "quota"));
  into.set_usage(number(from, "usage"));
  into.set_max_size(number(from, "max_size"));
  into.set_max_aggr_count(number(from, "max_aggr_count"));
  into.set_max_aggr_size(number(from, "max_aggr_size"));
  into.set_max_history_count(number(from, "max_history_count"));
  into.set_create_time_ms(number(from, "gmt_create"));
  into.set_modify_time_ms(number(from, "gmt_modified"));
}

using cells = std::vector<cell>;

cells version_cells(const pb::ConfigKey& key, const auto& of,
                    std::uint64_t modified_ms, cells more) {
  more.insert(more.end(),
              {{"data_id", key.data_id(), role::key},
               {"group_id", key.group(), role::key},
               {"tenant_id", key.namespace_id(), role::tenant},
               {"md5", of.md5()},
               {"encrypted_data_key", of.encrypted_data_key()},
               {"app_name", of.app_name(), role::remark},
               {"src_user", of.user(), role::remark},
               {"src_ip", of.source_ip(), role::remark},
               {"gmt_create", std::to_string(of.create_time_ms()), role::time},
               {"gmt_modified", std::to_string(modified_ms), role::time}});
  more.push_back({"content", of.content()});
  return more;
}

cells detail_cells(const auto& of) {
  cells out{{"type", of.type(), role::remark}};
  for (const auto& field : model::detail_fields)
    out.push_back({field.about.sql_column, field.get(of), role::remark});
  return out;
}

/// `author` wrote the content; the row's own user replaced or deleted it.
cells history_cells(const pb::HistoryRecord& of, const std::string& author) {
  auto details = detail_cells(of);
  details.insert(details.end(), {{"config_tags", of.tags()},
                                 {"src_user", author},
                                 {"gray_name", of.gray_name()},
                                 {"gray_rule", of.gray_rule()}});
  json::object more;
  for (const auto& each : details)
    if (!each.value.empty())
      more[each.column] = each.value;
  return {{"op_type", of.op()},
          {"publish_type", of.publish_type()},
          {"gray_name", of.gray_name(), role::remark},
          {"ext_info", json::serialize(more), role::json}};
}

cells gray_cells(const std::string& name, const pb::GrayRecord& of) {
  return {{"gray_name", name, role::key}, {"gray_rule", model::rule_json(of)}};
}

cells capacity_cells(std::string_view column, const std::string& name,
                     const pb::CapacityRecord& of) {
  return {{column, name, role::key},
          {"quota", std::to_string(of.quota())},
          {"usage", std::to_string(of.usage())},
          {"max_size", std::to_string(of.max_size())},
          {"max_aggr_count", std::to_string(of.max_aggr_count())},
          {"max_aggr_size", std::to_string(of.max_aggr_size())},
          {"max_history_count", std::to_string(of.max_history_count())},
          {"gmt_create", std::to_string(of.create_time_ms()), role::time},
          {"gmt_modified", std::to_string(of.modify_time_ms()), role::time}};
}

} // namespace

std::string table_name(imports::record_kind kind) {
  static const std::map<imports::record_kind, const char*> names{
      {record::kConfig, "config_info"},
      {record::kGray, "config_info_gray"},
      {record::kHistory, "his_config_info"},
      {record::kSpace, "tenant_info"},
      {record::kUser, "users"},
      {record::kRole, "roles"},
      {record::kPermission, "permissions"},
      {record::kGroupCapacity, "group_capacity"},
      {record::kSpaceCapacity, "tenant_capacity"}};
  return names.at(kind);
}

record to_record(imports::record_kind kind, const row& from) {
  record out;
  switch (kind) {
  case record::kConfig:
    read_version(from, out, *out.mutable_config());
    read_details(from, *out.mutable_config());
    out.mutable_config()->set_modify_time_ms(number(from, "gmt_modified"));
    break;
  case record::kGray:
    read_gray(from, out);
    break;
  case record::kHistory:
    read_history(from, out);
    break;
  case record::kSpace:
    out.set_name(text(from, "tenant_id", public_namespace));
    out.mutable_space()->set_name(text(from, "tenant_name"));
    out.mutable_space()->set_description(text(from, "tenant_desc"));
    out.mutable_space()->set_create_time_ms(number(from, "gmt_create"));
    break;
  case record::kUser:
    read_user(from, out);
    break;
  case record::kRole:
    out.mutable_role()->set_role(text(from, "role"));
    out.mutable_role()->set_user(text(from, "username"));
    break;
  case record::kPermission:
    out.mutable_permission()->set_role(text(from, "role"));
    out.mutable_permission()->set_resource(text(from, "resource"));
    out.mutable_permission()->set_action(text(from, "action"));
    break;
  case record::kGroupCapacity:
    out.set_name(text(from, "group_id"));
    read_capacity(from, *out.mutable_group_capacity());
    break;
  case record::kSpaceCapacity:
    out.set_name(text(from, "tenant_id"));
    read_capacity(from, *out.mutable_space_capacity());
    break;
  case record::WHAT_NOT_SET:
    break;
  }
  return out;
}

cells to_cells(const record& from, std::uint64_t now_ms) {
  switch (from.what_case()) {
  case record::kConfig:
    return version_cells(from.key(), from.config(),
                         from.config().modify_time_ms(),
                         detail_cells(from.config()));
  case record::kGray:
    return version_cells(from.key(), from.gray(), from.gray().modify_time_ms(),
                         gray_cells(from.name(), from.gray()));
  case record::kHistory:
    return version_cells(from.key(), from.history(),
                         from.history().change_time_ms(),
                         history_cells(from.history(), from.name()));
  case record::kSpace:
    return {{"kp", "1", role::key},
            {"tenant_id", from.name(), role::key},
            {"tenant_name", from.space().name(), role::remark},
            {"tenant_desc", from.space().description(), role::remark},
            {"create_source", "nacos"},
            {"gmt_create", std::to_string(from.space().create_time_ms()),
             role::time},
            {"gmt_modified", std::to_string(now_ms), role::time}};
  case record::kUser: {
    const auto& hash = from.user().password_hash();
    const bool is_locked = hash.starts_with(locked);
    return {{"username", from.name(), role::key},
            {"password", hash.substr(is_locked ? 1 : 0)},
            {"enabled", is_locked ? "0" : "1"}};
  }
  case record::kRole:
    return {{"username", from.role().user(), role::key},
            {"role", from.role().role(), role::key}};
  case record::kPermission:
    return {{"role", from.permission().role(), role::key},
            {"resource", from.permission().resource(), role::resource},
            {"action", from.permission().action(), role::key}};
  case record::kGroupCapacity:
    return capacity_cells("group_id", from.name(), from.group_capacity());
  case record::kSpaceCapacity:
    return capacity_cells("tenant_id", from.name(), from.space_capacity());
  case record::WHAT_NOT_SET:
    break;
  }
  return {};
}

} // namespace muster::storage::sql
