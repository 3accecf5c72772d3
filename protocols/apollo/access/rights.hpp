#pragma once

#include <array>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/apollo/access/roles.hpp"
#include "muster/apollo_access.pb.h"
#include "protocols/apollo/access/gate.hpp"
#include "protocols/apollo/access/guarded_apps.hpp"

/// Apollo's roles and the scopes of tokens, as policies of the one engine.
namespace muster::apollo {

namespace acc = pb::apollo::access;
namespace roles = model::apollo::roles;

/// What a user's token may be limited to.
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

/// Whether it is one of no application.
constexpr bool is_system_right(right one) {
  return one == right::create_app || one == right::manage_users
         || one == right::super_admin;
}

struct visitor::details {
  acc::Standing standing;
  /// By application. A consumer may have thousands; only those that are asked
  /// about become policies.
  std::multimap<std::string, roles::role> held;
  /// What holds in all applications.
  std::shared_ptr<const access::role> everywhere;
  /// Of a token: each of them has to allow it, too.
  std::vector<std::shared_ptr<const access::role>> limits;
  /// Where only members of the application may read. None: access keys do not
  /// restrict this caller.
  std::optional<guarded_apps> guarded;
  /// For the audit log: what the request is about, if its path does not say.
  mutable std::string subject;
};

/// Pure. Of its `caller` it sets who that is.
visitor visitor_of(acc::Standing standing,
                   std::optional<guarded_apps> guarded = {});

/// Neither over nor revoked.
bool is_active(const acc::UserToken& token, std::uint64_t now_ms);

} // namespace muster::apollo
