#include <algorithm>

#include "actors/core/model/accounts/adoption.hpp"
#include "actors/core/model/accounts/domain.hpp"
#include "actors/core/model/accounts/tables.hpp"
#include "actors/core/model/rows.hpp"

namespace muster::model {

namespace {

std::string binding_key(std::string_view role, std::string_view user) {
  return key_codec::encode(role, user);
}

bool is_admin(const state_reader& state, std::string_view user) {
  return state.get(table_id::role_binding, binding_key(admin_role, user))
      .has_value();
}

void give_role(const apply_step& step, const std::string& binding) {
  pb::RoleBindingRecord record;
  record.set_revision(step.index.value);
  role_binding_table::put(step.state, binding, record, std::nullopt);
}

/// Without an administrator, the first caller could become one.
bool is_last_admin(const state_reader& state, std::string_view user) {
  const auto admins = key_codec::encode(admin_role);
  return is_admin(state, user)
         && read_page(state, table_id::role_binding, admins, {}, 2).rows.size()
                < 2;
}

/// Administrators cannot be removed, except for an external one who is not the
/// last.
bool has_to_stay(const state_reader& state, const std::string& name,
                 const pb::UserRecord& record) {
  return record.source().empty() ? is_admin(state, name)
                                 : is_last_admin(state, name);
}

applied refuse_admin_role(const apply_step& step, std::string_view change) {
  return step.refuse(errc::failed_precondition,
                     "role '" + std::string(admin_role)
                         + "' is not permitted to " + std::string(change)
                         + "!");
}

} // namespace

applied account_domain::apply(const apply_step& step,
                              const pb::UserPut& command) {
  const auto& name = command.name();
  const auto key = key_codec::encode(name);
  auto record = user_table::get(step.state, key);
  const bool existed = record.has_value();
  if (command.mode() == pb::UserPut::CREATE && existed)
    return step.refuse(errc::already_exists,
                       "user '" + name + "' already exist!");
  if (command.mode() == pb::UserPut::UPDATE && !existed)
    return step.refuse(errc::not_found, "user " + name + " not exist!");
  const bool is_first_admin = command.mode() == pb::UserPut::FIRST_ADMIN;
  if (is_first_admin
      && has_rows(step.state, table_id::role_binding,
                  key_codec::encode(admin_role)))
    return step.refuse(errc::already_exists, "have admin user cannot use it.");
  if (!existed)
    record.emplace().set_create_time_ms(step.time_ms);
  if (is_first_admin)
    record->clear_source();
  if (command.has_source())
    record->set_source(command.source());
  // A local password would still work after the source has revoked access.
  if (!command.password_hash().empty() && !record->source().empty())
    return step.refuse(errc::failed_precondition,
                       "the password of user '" + name + "' is managed by '"
                           + record->source() + "'!");
  if (is_first_admin)
    give_role(step, binding_key(admin_role, name));
  if (command.has_password_hash())
    record->set_password_hash(command.password_hash());
  // This also revokes the tokens of an earlier user with the same name.
  if (command.has_password_hash() || !existed)
    record->set_credentials(step.index.value);
  record->set_modify_time_ms(step.time_ms);
  record->set_revision(step.index.value);
  user_table::put(step.state, key, *record);
  return step.done(0, existed);
}

applied account_domain::apply(const apply_step& step,
                              const pb::UserRemove& command) {
  const auto key = key_codec::encode(command.name());
  const auto known = user_table::get(step.state, key);
  if (!known)
    return step.done(0, false);
  if (has_to_stay(step.state, command.name(), *known))
    return step.refuse(errc::failed_precondition,
                       "cannot delete admin: " + command.name());
  for (const auto& each : values_below(step.state, table_id::role_by_user, key))
    role_binding_table::erase(step.state, each);
  user_table::erase(step.state, key);
  if (is_set_active(step.state, profile_removal_command_set))
    step.state.erase(user_profile_table, key);
  return step.done(0, true);
}

applied account_domain::apply(const apply_step& step,
                              const pb::RoleBind& command) {
  if (!step.state.get(table_id::user, key_codec::encode(command.user())))
    return step.refuse(errc::not_found,
                       "user '" + command.user() + "' not found!");
  if (command.role() == admin_role)
    return refuse_admin_role(step, "create");
  const auto key = binding_key(command.role(), command.user());
  if (step.state.get(table_id::role_binding, key))
    return step.refuse(errc::already_exists,
                       "user '" + command.user()
                           + "' already bound to the role '" + command.role()
                           + "'!");
  give_role(step, key);
  return step.done(0, false);
}

/// Unbinding a single user keeps the role's permissions.
applied account_domain::apply(const apply_step& step,
                              const pb::RoleUnbind& command) {
  if (command.role() == admin_role)
    return refuse_admin_role(step, "delete");
  if (command.user().empty()) {
    const auto role = key_codec::encode(command.role());
    const auto users = role_binding_table::erase_prefix(step.state, role);
    const auto permissions = permission_table::erase_prefix(step.state, role);
    return step.done(0, users + permissions > 0);
  }
  const auto key = binding_key(command.role(), command.user());
  const auto known = role_binding_table::get(step.state, key);
  if (known)
    role_binding_table::erase(step.state, key, *known);
  return step.done(0, known.has_value());
}

applied account_domain::apply(const apply_step& step,
                              const pb::PermissionPut& command) {
  if (command.role() == admin_role)
    return refuse_admin_role(step, "change");
  if (!has_rows(step.state, table_id::role_binding,
                key_codec::encode(command.role())))
    return step.refuse(errc::not_found,
                       "role " + command.role() + " not found!");
  const auto key =
      key_codec::encode(command.role(), command.resource(), command.action());
  if (step.state.get(table_id::permission, key))
    return step.done(0, true);
  pb::PermissionRecord record;
  record.set_revision(step.index.value);
  permission_table::put(step.state, key, record);
  return step.done(0, false);
}

applied account_domain::apply(const apply_step& step,
                              const pb::PermissionRemove& command) {
  const auto key =
      key_codec::encode(command.role(), command.resource(), command.action());
  if (!step.state.get(table_id::permission, key))
    return step.done(0, false);
  permission_table::erase(step.state, key);
  return step.done(0, true);
}

applied account_domain::apply(const apply_step& step,
                              const pb::SecretDraw& command) {
  const auto key = key_codec::encode(command.name());
  if (step.state.get(table_id::secret, key))
    return step.done(0, true);
  pb::SecretRecord record;
  record.set_value(command.value());
  record.set_revision(step.index.value);
  secret_table::put(step.state, key, record);
  return step.done(0, false);
}

applied account_domain::apply(const apply_step& step,
                              const pb::UserAdopt& command) {
  const auto& name = command.name();
  const auto key = key_codec::encode(name);
  const auto known = user_table::get(step.state, key);
  if (auto fine = check_adoption(command, known ? &known->source() : nullptr);
      !fine)
    return step.refuse(std::move(fine.error()));
  if (!known) {
    pb::UserRecord record;
    record.set_source(command.source());
    record.set_create_time_ms(step.time_ms);
    record.set_modify_time_ms(step.time_ms);
    record.set_revision(step.index.value);
    record.set_credentials(step.index.value);
    user_table::put(step.state, key, record);
  }
  for (const auto& role : command.managed_roles()) {
    const auto binding = binding_key(role, name);
    const bool has =
        step.state.get(table_id::role_binding, binding).has_value();
    const bool gets =
        std::ranges::find(command.roles(), role) != command.roles().end();
    if (gets && !has)
      give_role(step, binding);
    else if (has && !gets
             && !(role == admin_role && is_last_admin(step.state, name)))
      role_binding_table::erase(step.state, binding);
  }
  return step.done(0, known.has_value());
}

} // namespace muster::model
