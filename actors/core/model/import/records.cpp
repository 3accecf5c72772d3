#include "actors/core/model/import/records.hpp"

#include "actors/core/base/md5.hpp"
#include "actors/core/model/accounts/domain.hpp"
#include "actors/core/model/accounts/tables.hpp"
#include "actors/core/model/check.hpp"
#include "actors/core/model/config/tables.hpp"
#include "actors/core/model/texts.hpp"

namespace muster::imports {

namespace {

struct kind_row {
  record_kind kind;
  table_id table;
  std::string_view name;
};

kind_row row_of(record_kind kind) {
  static constexpr kind_row rows[] = {
      {record::kConfig, table_id::config, "config"},
      {record::kGray, table_id::gray, "gray"},
      {record::kHistory, table_id::history, "history"},
      {record::kSpace, table_id::name_space, "namespace"},
      {record::kUser, table_id::user, "user"},
      {record::kRole, table_id::role_binding, "role"},
      {record::kPermission, table_id::permission, "permission"},
      {record::kGroupCapacity, group_capacity_table::id, "group-capacity"},
      {record::kSpaceCapacity, space_capacity_table::id, "namespace-capacity"}};
  for (const auto& row : rows)
    if (row.kind == kind)
      return row;
  return {kind, table_id{}, "unknown"};
}

bool belongs_to_config(const record& one) {
  return one.has_config() || one.has_gray() || one.has_history();
}

/// With a wrong digest, listeners would be notified of a change forever.
result<void> check_digest(const auto& version) {
  if (version.md5() != plain_md5_hex(version.content()))
    return fail(errc::invalid_argument, "md5 does not match the content");
  return {};
}

} // namespace

table_id table_of(record_kind kind) {
  return row_of(kind).table;
}

std::string_view name_of(record_kind kind) {
  return row_of(kind).name;
}

std::string key_of(const record& row) {
  const auto& right = row.permission();
  switch (row.what_case()) {
  case record::kConfig:
    return model::key_of(row.key());
  case record::kGray:
    return model::gray_key(model::key_of(row.key()), row.name());
  case record::kHistory:
    return model::history_key(model::key_of(row.key()), row.history().nid());
  case record::kRole:
    return key_codec::encode(row.role().role(), row.role().user());
  case record::kPermission:
    return key_codec::encode(right.role(), right.resource(), right.action());
  default:
    return key_codec::encode(row.name());
  }
}

partition_id partition_of(const record& row, std::uint64_t count) {
  if (!belongs_to_config(row))
    return partition_id{0};
  return model::config_partition(row.key().namespace_id(), row.key().group(),
                                 count);
}

record with_public_as(record row, std::string_view spelling) {
  const auto& resource = row.permission().resource();
  const auto colon = resource.find(':');
  if (colon == 0
      || (colon == public_namespace.size()
          && resource.starts_with(public_namespace)))
    row.mutable_permission()->mutable_resource()->replace(0, colon, spelling);
  return row;
}

std::string name_of(const record& row) {
  if (row.has_role())
    return row.role().role() + " of " + row.role().user();
  if (const auto& right = row.permission(); row.has_permission())
    return right.role() + " " + right.resource() + " " + right.action();
  if (!belongs_to_config(row))
    return row.name();
  const auto& key = row.key();
  return key.namespace_id() + "/" + key.group() + "/" + key.data_id()
         + (row.has_gray() ? " " + row.name() : "");
}

result<void> check_key(const record& row) {
  using model::account_domain;
  using model::missing;
  const auto& key = row.key();
  if (belongs_to_config(row)
      && (key.namespace_id().empty() || key.group().empty()
          || key.data_id().empty()))
    return missing("namespace, group or dataId");
  if ((row.has_gray() || row.has_space()) && row.name().empty())
    return missing("name");
  if (row.has_space() && row.name() == public_namespace)
    return fail(errc::invalid_argument,
                "the namespace public is built in and cannot be imported");
  if (row.has_role())
    return account_domain::check(row.role());
  if (row.has_permission())
    return account_domain::check(row.permission());
  if (row.has_user()) {
    pb::UserPut put;
    put.set_name(row.name());
    put.set_password_hash(row.user().password_hash());
    return account_domain::check(put);
  }
  return {};
}

result<void> check(const record& row) {
  if (row.what_case() == record::WHAT_NOT_SET
      || !record::Policy_IsValid(row.policy()))
    return fail(errc::invalid_argument, "unknown record type");
  MUSTER_TRY(check_key(row));
  MUSTER_TRY(model::check_texts(row));
  if (row.has_config())
    return check_digest(row.config());
  if (row.has_gray())
    return row.gray().rule_type().empty() ? model::missing("a readable rule")
                                          : check_digest(row.gray());
  if (row.has_history() && row.history().source_nid() == 0)
    return model::missing("nid");
  return {};
}

verdict make_verdict(verdict::Kind kind, std::string reason) {
  verdict out;
  out.set_kind(kind);
  out.set_reason(std::move(reason));
  return out;
}

} // namespace muster::imports
