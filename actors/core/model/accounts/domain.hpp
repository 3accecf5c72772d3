#pragma once

#include "actors/core/model/domain_list.hpp"
#include "muster/query.pb.h"

namespace muster::model {

/// Stores users, roles, permissions and the secrets that nodes share.
/// Rejections use Nacos' error texts.
struct account_domain {
  static constexpr std::uint32_t command_set = 2;
  static constexpr std::array watched_tables{
      table_id::user, table_id::role_binding, table_id::permission,
      table_id::secret};
  using commands = kinds<
      command_kind<pb::Command::kUserPut, &pb::Command::user_put>,
      command_kind<pb::Command::kUserRemove, &pb::Command::user_remove>,
      command_kind<pb::Command::kRoleBind, &pb::Command::role_bind>,
      command_kind<pb::Command::kRoleUnbind, &pb::Command::role_unbind>,
      command_kind<pb::Command::kPermissionPut, &pb::Command::permission_put>,
      command_kind<pb::Command::kPermissionRemove,
                   &pb::Command::permission_remove>,
      command_kind<pb::Command::kSecretDraw, &pb::Command::secret_draw>,
      command_kind<pb::Command::kUserAdopt, &pb::Command::user_adopt>>;
  using queries =
      kinds<query_kind<pb::Query::kUsers, &pb::Query::users,
                       &pb::Answer::mutable_users>,
            query_kind<pb::Query::kRoleBindings, &pb::Query::role_bindings,
                       &pb::Answer::mutable_role_bindings>,
            query_kind<pb::Query::kPermissions, &pb::Query::permissions,
                       &pb::Answer::mutable_permissions>,
            query_kind<pb::Query::kAccountRows, &pb::Query::account_rows,
                       &pb::Answer::mutable_account_rows>>;

  static result<void> check(const pb::UserPut& command);
  static result<void> check(const pb::UserRemove& command);
  static result<void> check(const pb::RoleBind& command);
  static result<void> check(const pb::RoleUnbind& command);
  static result<void> check(const pb::PermissionPut& command);
  static result<void> check(const pb::PermissionRemove& command);
  static result<void> check(const pb::SecretDraw& command);
  static result<void> check(const pb::UserAdopt& command);

  static applied apply(const apply_step& step, const pb::UserPut& command);
  static applied apply(const apply_step& step, const pb::UserRemove& command);
  static applied apply(const apply_step& step, const pb::RoleBind& command);
  static applied apply(const apply_step& step, const pb::RoleUnbind& command);
  static applied apply(const apply_step& step,
                       const pb::PermissionPut& command);
  static applied apply(const apply_step& step,
                       const pb::PermissionRemove& command);
  static applied apply(const apply_step& step, const pb::SecretDraw& command);
  static applied apply(const apply_step& step, const pb::UserAdopt& command);

  static void query(const state_reader& state, const pb::UsersRead& request,
                    pb::Users& output);
  static void query(const state_reader& state,
                    const pb::RoleBindingsRead& request,
                    pb::RoleBindings& output);
  static void query(const state_reader& state,
                    const pb::PermissionsRead& request,
                    pb::Permissions& output);
  static void query(const state_reader& state, const pb::RowsRead& request,
                    pb::Rows& output);
};

} // namespace muster::model
