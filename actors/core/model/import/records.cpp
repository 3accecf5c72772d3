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

std::string key_of(const record& one) {
  const auto& right = one.permission();
  switch (one.what_case()) {
  case record::kConfig:
    return model::key_of(one.key());
  case record::kGray:
    return model::gray_key(model::key_of(one.key()), one.name());
  case record::kHistory:
    return model::history_key(model::key_of(one.key()), one.history().nid());
  case record::kRole:
    return key_codec::encode(one.role().role(), one.role().user());
  case record::kPermission:
    return key_codec::encode(right.role(), right.resource(), right.action());
  default:
    return key_codec::encode(one.name());
  }
}

partition_id partition_of(const record& one, std::uint64_t count) {
  if (!belongs_to_config(one))
    return partition_id{0};
  return model::config_partition(one.key().namespace_id(), one.key().group(),
                                 count);
}

record with_public_as(record one, std::string_view spelling) {
  const auto& resource = one.permission().resource();
  const auto colon = resource.find(':');
  if (colon == 0
      || (colon == public_namespace.size()
          && resource.starts_with(public_namespace)))
    one.mutable_permission()->mutable_resource()->replace(0, colon, spelling);
  return one;
}

std::string name_of(const record& one) {
  if (one.has_role())
    return one.role().role() + " of " + one.role().user();
  if (const auto& right = one.permission(); one.has_permission())
    return right.role() + " " + right.resource() + " " + right.action();
  if (!belongs_to_config(one))
    return one.name();
  const auto& key = one.key();
  return key.namespace_id() + "/" + key.group() + "/" + key.data_id()
         + (one.has_gray() ? " " + one.name() : "");
}

result<void> check_key(const record& one) {
  using model::account_domain;
  using model::missing;
  const auto& key = one.key();
  if (belongs_to_config(one)
      && (key.namespace_id().empty() || key.group().empty()
          || key.data_id().empty()))
    return missing("namespace, group or dataId");
  if ((one.has_gray() || one.has_space()) && one.name().empty())
    return missing("name");
  if (one.has_space() && one.name() == public_namespace)
    return fail(errc::invalid_argument,
                "the namespace public is built in and cannot be imported");
  if (one.has_role())
    return account_domain::check(one.role());
  if (one.has_permission())
    return account_domain::check(one.permission());
  if (one.has_user()) {
    pb::UserPut put;
    put.set_name(one.name());
    put.set_password_hash(one.user().password_hash());
    return account_domain::check(put);
  }
  return {};
}

result<void> check(const record& one) {
  if (one.what_case() == record::WHAT_NOT_SET
      || !record::Policy_IsValid(one.policy()))
    return fail(errc::invalid_argument, "unknown record type");
  MUSTER_TRY(check_key(one));
  MUSTER_TRY(model::check_texts(one));
  if (one.has_config())
    return check_digest(one.config());
  if (one.has_gray())
    return one.gray().rule_type().empty() ? model::missing("a readable rule")
                                          : check_digest(one.gray());
  if (one.has_history() && one.history().source_nid() == 0)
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
