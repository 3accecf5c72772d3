#include "actors/core/accounts/adoption.hpp"

#include <algorithm>
#include <string>

#include "actors/core/model/accounts/adoption.hpp"
#include "actors/core/model/accounts/tables.hpp"

namespace muster::accounts {

namespace {

bool is_in(const auto& roles, std::string_view role) {
  return std::ranges::find(roles, role) != roles.end();
}

} // namespace

bool has_admin(const table_snapshot& in, std::string_view but) {
  bool found = false;
  in.roles_of_users().visit({}, [&](const user_roles& one) {
    found = one.name != but && is_in(one.roles, model::admin_role);
    return !found;
  });
  return found;
}

result<bool> is_adopted(const table_snapshot& in,
                        const pb::UserAdopt& command) {
  const auto user = in.users().find(command.name());
  MUSTER_TRY(model::check_adoption(command, user ? &user->source : nullptr));
  if (!user)
    return false;
  const auto bound = in.roles_of_users().find(command.name());
  return std::ranges::all_of(
      command.managed_roles(), [&](const std::string& role) {
        const bool has = bound && is_in(bound->roles, role);
        const bool gets = is_in(command.roles(), role);
        return has == gets
               || (has && role == model::admin_role
                   && !has_admin(in, command.name()));
      });
}

} // namespace muster::accounts
