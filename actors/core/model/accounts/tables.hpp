#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/table.hpp"
#include "muster/record.pb.h"

/// The tables of users, roles and permissions. Key layouts are part of the disk
/// format.
namespace muster::model {

/// This role has all permissions. It is given only to the first administrator
/// and to users who get it from an external identity provider.
inline constexpr std::string_view admin_role = "ROLE_ADMIN";

/// Length limits in bytes. Nacos allows 50 characters for its own names, but
/// external directories have longer ones.
inline constexpr std::size_t user_bytes_max = 256;
inline constexpr std::size_t role_bytes_max = 256;
inline constexpr std::size_t resource_bytes_max = 512;
inline constexpr std::size_t password_hash_bytes_max = 512;
inline constexpr std::size_t source_bytes_max = 128;
/// The most roles that an external identity provider can manage.
inline constexpr int managed_roles_max = 256;
inline constexpr std::size_t secret_name_bytes_max = 128;
inline constexpr std::size_t secret_bytes_max = 4'096;

struct role_binding_key {
  std::string role;
  std::string user;
};
struct permission_key {
  std::string role;
  std::string resource;
  std::string action;
};
/// These throw `state_error` (data_loss) for a malformed key.
role_binding_key parse_role_binding_key(std::string_view bytes);
permission_key parse_permission_key(std::string_view bytes);
/// Parses the key of a user or a secret.
std::string parse_name_key(std::string_view bytes);

/// Indexes role bindings by user.
std::vector<std::string> user_of_binding(std::string_view key,
                                         const pb::RoleBindingRecord& record);

using user_table = table<table_id::user, pb::UserRecord>;
using role_by_user = lookup_index<table_id::role_by_user, user_of_binding>;
using role_binding_table =
    table<table_id::role_binding, pb::RoleBindingRecord, role_by_user>;
using permission_table = table<table_id::permission, pb::PermissionRecord>;
using secret_table = table<table_id::secret, pb::SecretRecord>;

/// Apollo's details about users, with the keys of `user_table`. Where this
/// command set is active, a row is deleted with its user.
inline constexpr table_id user_profile_table{189};
inline constexpr std::uint32_t profile_removal_command_set = 10;

} // namespace muster::model
