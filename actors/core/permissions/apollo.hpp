#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/access/caller.hpp"
#include "actors/core/model/apollo/access/roles.hpp"
#include "actors/core/permissions/guarded_apps.hpp"
#include "muster/apollo_access.pb.h"

/// Maps Apollo's roles and token scopes to Muster's access control policies.
namespace muster::apollo {

namespace ap = pb::apollo;
namespace acc = pb::apollo::access;
namespace roles = model::apollo::roles;

enum class right : std::uint8_t {
  read,             ///< the place; restricted only for user tokens
  modify,           ///< items and gray rules of the namespace
  release,          ///< the namespace; read its releases and instances
  create_namespace, ///< in the application; branches, too
  delete_namespace,
  create_cluster,
  app_admin, ///< AssignRole on the application, or `super_admin`
  create_app,
  manage_users,
  manage_masters,
  super_admin, ///< never a consumer
};

struct api_caller {
  enum class kind : std::uint8_t { consumer, user_token, user };
  kind is = kind::consumer;
  /// The user name, or a consumer's application ID.
  std::string name;
  access::caller caller;
  /// The caller's roles and restrictions.
  struct details;
  std::shared_ptr<const details> more;

  /// If `where` is a branch, the permissions in its parent cluster apply.
  bool may(right wants, const ap::Place& where) const;
  /// Returns the applications in which the caller has a role and read access,
  /// sorted and in lower case.
  std::vector<std::string> own_apps() const;
};

/// An operation that a user token can be restricted to.
struct token_operation {
  std::string_view name;
  right gives;
};
inline constexpr std::array<token_operation, 10> token_operations{{
    {"config:read", right::read},
    {"config:modify", right::modify},
    {"config:release", right::release},
    {"namespace:create", right::create_namespace},
    {"namespace:delete", right::delete_namespace},
    {"cluster:create", right::create_cluster},
    {"app:create", right::create_app},
    {"app:manage-role", right::app_admin},
    {"user:manage", right::manage_users},
    {"system:admin", right::super_admin},
}};

/// Whether the permission is global rather than tied to an application.
constexpr bool is_system_permission(right permission) {
  return permission == right::create_app || permission == right::manage_users
         || permission == right::super_admin;
}

struct api_caller::details {
  acc::Standing standing;
  /// The roles by application. A consumer may have thousands, so they are
  /// converted to policies only on demand.
  std::multimap<std::string, roles::role> held;
  /// The permissions that apply in all applications.
  std::shared_ptr<const access::role> everywhere;
  /// A token's restrictions. Each of them must also allow the request.
  std::vector<std::shared_ptr<const access::role>> limits;
  /// The namespaces that only members of the application can read. Empty if
  /// access keys do not restrict this caller.
  std::optional<guarded_apps> guarded;
  /// The request's subject for the audit log, if the path does not name it.
  mutable std::string subject;
};

/// A pure function. It sets only the identity in the result's `caller`.
api_caller api_caller_of(acc::Standing standing,
                         std::optional<guarded_apps> guarded = {});

/// Whether the token is neither expired nor revoked.
bool is_active(const acc::UserToken& token, std::uint64_t now_ms);

} // namespace muster::apollo
