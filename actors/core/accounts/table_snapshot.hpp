#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "actors/core/access/directory.hpp"
#include "actors/core/accounts/permissions.hpp"
#include "actors/core/base/ids.hpp"
#include "actors/core/base/named_set.hpp"
#include "actors/core/base/shared_list.hpp"

namespace muster::pb {
class Rows;
} // namespace muster::pb

/// Users, roles and permissions in memory.
namespace muster::accounts {

struct user {
  std::string name;
  /// A crypt(3) hash. If it is empty, no password matches.
  std::string password_hash;
  /// Where the user comes from, such as `ldap`, `oidc:NAME` or `github:HOST`.
  /// It is empty for a local user.
  std::string source;
  /// The log index of the last password change. A token with another index is
  /// revoked.
  log_index credentials;
  std::uint64_t create_time_ms = 0;
  std::uint64_t modify_time_ms = 0;
};

/// The roles of the user of that name.
struct user_roles {
  std::string name;
  shared_list<std::string> roles; ///< ordered, never empty
};

/// A role that has permissions.
struct role {
  std::string name;
  shared_list<permission> permissions; ///< ordered, never empty
  std::shared_ptr<const access::role> granted_role;
};

/// A secret that only the cluster's nodes know.
struct secret {
  std::string name;
  std::string value;
};

/// All accounts as of one moment. Immutable, any thread. The next snapshot
/// shares with this one what did not change, so that the change of a user among
/// 100,000 costs microseconds; that of a permission looks at the role's users.
class table_snapshot {
public:
  table_snapshot();

  /// Returns the next snapshot, updated with these table rows. Related rows may
  /// come in any order. Throws `state_error` for rows that do not parse.
  table_snapshot with(const pb::Rows& rows) const;

  const named_set<user>& users() const noexcept { return users_; }
  const named_set<user_roles>& roles_of_users() const noexcept {
    return bound_;
  }
  const named_set<role>& roles() const noexcept { return roles_; }
  const named_set<secret>& secrets() const noexcept { return secrets_; }

  /// The users with their permissions. It is never null, and stays the same
  /// object while they are unchanged.
  const access::directory_ptr& directory() const noexcept { return directory_; }

private:
  struct changes;
  struct role_member {
    std::string name; ///< the key of the role binding
    std::string user_name;
  };
  static changes read(const pb::Rows& rows);
  /// The users whose principal changes, with the roles that have changed.
  using touched_users = std::map<std::string, std::set<std::string>>;
  void bind(const changes& updates, touched_users& touched);
  void permit(const changes& updates, touched_users& touched);
  access::principal_ptr
  principal_of(const std::string& name,
               const std::set<std::string>& changed_roles) const;
  void update_role(access::principal& of, const std::string& name) const;

  named_set<user> users_;
  named_set<user_roles> bound_;
  named_set<role_member> members_;
  named_set<role> roles_;
  named_set<secret> secrets_;
  access::directory_ptr directory_;
};
using table_snapshot_ptr = std::shared_ptr<const table_snapshot>;

} // namespace muster::accounts
