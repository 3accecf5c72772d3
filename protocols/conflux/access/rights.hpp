#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/accounts/rights.hpp"
#include "protocols/conflux/access/gate.hpp"

/// Conflux' roles, objects and actions in the words of Muster's accounts. Pure.
///
/// The role `qa` of the tenant `acme` is `conflux/acme/qa`. To `publish`
/// `/tenants/acme/apps/shop/*` is `w` on
/// `conflux/publish/tenants/acme/apps/shop/*`.
namespace muster::conflux {

inline constexpr std::array<std::string_view, 3> built_in_roles{
    "admin", "developer", "viewer"};
/// They belong to no tenant, and only administrators give them.
inline constexpr std::array<std::string_view, 4> door_roles{
    "super_admin", "cluster_admin", "cluster_operator", "cluster_viewer"};

enum class cluster_act : std::uint8_t {
  view_metrics,
  change_config,
  add_node,
  remove_node,
  admin,
};

std::string_view name_of(act one);
std::optional<act> act_named(std::string_view word);
std::optional<cluster_act> cluster_act_named(std::string_view word);

/// Letters, digits and `_ - .`, not `.` or `..`.
bool is_plain_name(std::string_view text, std::size_t bytes_max = 128);

/// What all roles of a tenant begin with; of none: all of the door.
std::string roles_front(std::string_view tenant);
bool is_door_role(std::string_view role);
/// Muster's name of it. `tenant_admin` is `admin`.
result<std::string> role_name(std::string_view tenant, std::string_view role);

/// `/tenants/acme/apps/shop/*`: a star for all that is below.
std::string object_of(const pb::Name& what);
/// The reverse, also without the star and with `/api/v1` in front.
result<pb::Name> name_of_object(std::string_view object);

/// What is stored for a keyMatch2 pattern. One that could fit something outside
/// the tenant, or would be wider here than it was meant, is refused.
result<accounts::permission> permission_of(std::string_view tenant,
                                           std::string_view pattern, act does);
/// The reverse. None: it is of another door.
struct policy_line {
  std::string resource;
  std::string action;
};
std::optional<policy_line> line_of(std::string_view resource);

bool may(const access::caller& who, cluster_act wants);

} // namespace muster::conflux
