#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/access/caller.hpp"
#include "actors/core/accounts/permissions.hpp"
#include "actors/core/base/result.hpp"
#include "muster/conflux.pb.h"

/// Maps the permissions of Conflux, the config release API, to Muster's. Pure.
///
/// The role `qa` of the tenant `acme` is `conflux/acme/qa`. The permission to
/// `publish` `/tenants/acme/apps/shop/*` is `w` on
/// `conflux/publish/tenants/acme/apps/shop/*`.
namespace muster::conflux {

namespace pb = muster::pb::conflux;

enum class act : std::uint8_t { read, write, remove, list, publish, admin };

inline constexpr std::array<std::string_view, 3> built_in_roles{
    "admin", "developer", "viewer"};
/// These roles belong to no tenant, and only administrators can grant them.
inline constexpr std::array<std::string_view, 4> global_roles{
    "super_admin", "cluster_admin", "cluster_operator", "cluster_viewer"};

enum class cluster_act : std::uint8_t {
  view_metrics,
  change_config,
  add_node,
  remove_node,
  admin,
};

std::string_view name_of(act act);
std::optional<act> act_named(std::string_view word);
std::optional<cluster_act> cluster_act_named(std::string_view word);

/// Accepts letters, digits and `_ - .`, except for the names `.` and `..`.
bool is_plain_name(std::string_view text, std::size_t bytes_max = 128);

/// Returns the prefix of a tenant's roles, or of all roles for an empty tenant.
std::string roles_prefix(std::string_view tenant);
bool is_global_role(std::string_view role);
/// Returns Muster's name for a role. `tenant_admin` is an alias of `admin`.
result<std::string> role_name(std::string_view tenant, std::string_view role);

/// Formats a name as `/tenants/acme/apps/shop/*`; the star matches all below.
std::string object_of(const pb::Name& name);
/// The inverse of `object_of`. The star and an `/api/v1` prefix are optional.
result<pb::Name> name_of_object(std::string_view object);

/// Converts a keyMatch2 pattern to a stored permission. It rejects patterns
/// that could match outside the tenant or would match more here than intended.
result<accounts::permission> permission_of(std::string_view tenant,
                                           std::string_view pattern, act does);
/// The inverse of `permission_of`. `line_of` returns nothing for other APIs.
struct policy_line {
  std::string resource;
  std::string action;
};
std::optional<policy_line> line_of(std::string_view resource);

/// Empty trailing parts of `name` select a whole application or tenant, or all
/// of Conflux if the tenant is empty too.
bool may(const access::caller& caller, act wants, const pb::Name& name);
bool may(const access::caller& caller, cluster_act wants);

} // namespace muster::conflux
