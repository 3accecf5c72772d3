#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "actors/core/model/accounts/domain.hpp"
#include "actors/core/model/accounts/tables.hpp"
#include "actors/core/model/check.hpp"

namespace muster::model {

namespace {

result<void> check_size(std::string_view text, std::size_t bytes_max,
                        const char* what) {
  if (text.size() > bytes_max)
    return fail(errc::invalid_argument, std::string(what) + " is longer than "
                                            + std::to_string(bytes_max)
                                            + " bytes");
  return {};
}

result<void> check_name(std::string_view text, std::size_t bytes_max,
                        const char* what) {
  return text.empty() ? missing(what) : check_size(text, bytes_max, what);
}

result<void> check_user(std::string_view name) {
  return check_name(name, user_bytes_max, "username");
}

result<void> check_role(std::string_view name) {
  return check_name(name, role_bytes_max, "role");
}

template <class Command>
result<void> check_permission(const Command& command) {
  constexpr std::array<std::string_view, 3> actions{"r", "w", "rw"};
  MUSTER_TRY(check_role(command.role()));
  MUSTER_TRY(check_name(command.resource(), resource_bytes_max, "resource"));
  if (std::ranges::find(actions, command.action()) == actions.end())
    return fail(errc::invalid_argument, "action must be r, w or rw");
  return {};
}

} // namespace

result<void> account_domain::check(const pb::UserPut& command) {
  if (!pb::UserPut::Mode_IsValid(command.mode()))
    return fail(errc::invalid_argument,
                "unknown mode for creating or updating a user");
  MUSTER_TRY(check_user(command.name()));
  if (command.mode() == pb::UserPut::FIRST_ADMIN
      && command.password_hash().empty())
    return missing("password");
  MUSTER_TRY(check_size(command.password_hash(), password_hash_bytes_max,
                        "hash of the password"));
  return check_size(command.source(), source_bytes_max, "source");
}

result<void> account_domain::check(const pb::UserRemove& command) {
  return check_user(command.name());
}

result<void> account_domain::check(const pb::RoleBind& command) {
  MUSTER_TRY(check_role(command.role()));
  return check_user(command.user());
}

result<void> account_domain::check(const pb::RoleUnbind& command) {
  MUSTER_TRY(check_role(command.role()));
  return check_size(command.user(), user_bytes_max, "username");
}

result<void> account_domain::check(const pb::PermissionPut& command) {
  return check_permission(command);
}

result<void> account_domain::check(const pb::PermissionRemove& command) {
  return check_permission(command);
}

result<void> account_domain::check(const pb::SecretDraw& command) {
  MUSTER_TRY(
      check_name(command.name(), secret_name_bytes_max, "name of the secret"));
  return check_name(command.value(), secret_bytes_max, "secret");
}

result<void> account_domain::check(const pb::UserAdopt& command) {
  MUSTER_TRY(check_user(command.name()));
  MUSTER_TRY(check_name(command.source(), source_bytes_max, "source"));
  const auto& managed = command.managed_roles();
  if (managed.size() > managed_roles_max)
    return fail(errc::invalid_argument,
                "more than " + std::to_string(managed_roles_max) + " roles");
  for (const auto& role : managed)
    MUSTER_TRY(check_role(role));
  for (const auto& role : command.roles())
    if (std::ranges::find(managed, role) == managed.end())
      return fail(errc::invalid_argument,
                  "role '" + role
                      + "' is not managed by the identity provider");
  return {};
}

} // namespace muster::model
