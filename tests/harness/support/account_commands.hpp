#pragma once

#include <string>
#include <vector>

#include "muster/command.pb.h"

/// Short ways to write commands of accounts.
namespace muster::test {

inline pb::Command user_put(const std::string& name,
                            pb::UserPut::Mode mode = pb::UserPut::CREATE,
                            const std::string& password_hash = "hash") {
  pb::Command command;
  auto& put = *command.mutable_user_put();
  put.set_name(name);
  put.set_mode(mode);
  put.set_password_hash(password_hash);
  return command;
}

inline pb::Command user_remove(const std::string& name) {
  pb::Command command;
  command.mutable_user_remove()->set_name(name);
  return command;
}

inline pb::Command role_bind(const std::string& role, const std::string& user) {
  pb::Command command;
  command.mutable_role_bind()->set_role(role);
  command.mutable_role_bind()->set_user(user);
  return command;
}

inline pb::Command role_unbind(const std::string& role,
                               const std::string& user = {}) {
  pb::Command command;
  command.mutable_role_unbind()->set_role(role);
  command.mutable_role_unbind()->set_user(user);
  return command;
}

inline pb::Command permission_put(const std::string& role,
                                  const std::string& resource,
                                  const std::string& action) {
  pb::Command command;
  auto& put = *command.mutable_permission_put();
  put.set_role(role);
  put.set_resource(resource);
  put.set_action(action);
  return command;
}

inline pb::Command permission_remove(const std::string& role,
                                     const std::string& resource,
                                     const std::string& action) {
  pb::Command command;
  auto& remove = *command.mutable_permission_remove();
  remove.set_role(role);
  remove.set_resource(resource);
  remove.set_action(action);
  return command;
}

inline pb::Command secret_draw(const std::string& name,
                               const std::string& value) {
  pb::Command command;
  command.mutable_secret_draw()->set_name(name);
  command.mutable_secret_draw()->set_value(value);
  return command;
}

inline pb::Command
user_adopt(const std::string& name, const std::string& source,
           const std::vector<std::string>& managed_roles = {},
           const std::vector<std::string>& roles = {},
           bool must_exist = false) {
  pb::Command command;
  auto& adopt = *command.mutable_user_adopt();
  adopt.set_name(name);
  adopt.set_source(source);
  adopt.mutable_managed_roles()->Add(managed_roles.begin(),
                                     managed_roles.end());
  adopt.mutable_roles()->Add(roles.begin(), roles.end());
  adopt.set_must_exist(must_exist);
  return command;
}

} // namespace muster::test
