#pragma once

#include <array>
#include <string_view>

#include "protocols/apis/apollo/open_api/operation.hpp"

/// The Apollo Open API operations and the permissions that each requires, for
/// listing a user token's capabilities.
namespace muster::apollo::actions {

constexpr unsigned bit_of(right permission) {
  return 1U << static_cast<unsigned>(permission);
}

inline constexpr unsigned none = 0;
inline constexpr unsigned reads = bit_of(right::read);
inline constexpr unsigned modifies = bit_of(right::modify);
inline constexpr unsigned releases = bit_of(right::release);
inline constexpr unsigned create_namespace = bit_of(right::create_namespace);
inline constexpr unsigned delete_namespace = bit_of(right::delete_namespace);
inline constexpr unsigned create_cluster = bit_of(right::create_cluster);
inline constexpr unsigned create_app = bit_of(right::create_app);
inline constexpr unsigned users = bit_of(right::manage_users);
inline constexpr unsigned system = bit_of(right::super_admin);
inline constexpr unsigned manage = bit_of(right::app_admin) | system;
inline constexpr unsigned of_apps = reads | modifies | releases
                                    | create_namespace | delete_namespace
                                    | create_cluster | manage;

struct action {
  std::string_view id; ///< as Apollo calls it
  std::string_view method;
  std::string_view path;
  unsigned needs; ///< any one of these operations
};

inline constexpr std::array all{
    action{"user-token.current", "GET", APOLLO_V1 "/user-tokens/current", none},
    action{"user-token.capabilities", "GET",
           APOLLO_V1 "/user-tokens/current/capabilities", none},
    action{"user-token.whoami", "GET", APOLLO_V1 "/user-tokens/whoami", none},
    action{"user.current", "GET", APOLLO_V1 "/user", none},
    action{"env.list", "GET", APOLLO_V1 "/envs", none},
    action{"organization.list", "GET", APOLLO_V1 "/organizations", none},
    action{"app.create", "POST", APOLLO_V1 "/apps", create_app},
    action{"app.create-in-env", "POST", APOLLO_V1 "/apps/envs/{env}",
           create_app},
    action{"app.update", "PUT", APOLLO_APP, manage},
    action{"app.delete", "DELETE", APOLLO_APP, system},
    action{"app.list", "GET", APOLLO_V1 "/apps", of_apps},
    action{"app.authorized", "GET", APOLLO_V1 "/apps/authorized", of_apps},
    action{"app.by-self", "GET", APOLLO_V1 "/apps/by-self", of_apps},
    action{"app.get", "GET", APOLLO_APP, of_apps},
    action{"app.missing-envs", "GET", APOLLO_APP "/miss-envs", of_apps},
    action{"app.env-cluster-info", "GET", APOLLO_APP "/env-cluster-info",
           of_apps},
    action{"app.env-clusters", "GET", APOLLO_APP "/envclusters", of_apps},
    action{"access-key.list", "GET", APOLLO_APP "/envs/{env}/accesskeys",
           manage},
    action{"access-key.create", "POST", APOLLO_APP "/envs/{env}/accesskeys",
           manage},
    action{"access-key.enable", "PUT",
           APOLLO_APP "/envs/{env}/accesskeys/{accessKeyId}/activation",
           manage},
    action{"access-key.disable", "PUT",
           APOLLO_APP "/envs/{env}/accesskeys/{accessKeyId}/deactivation",
           manage},
    action{"access-key.delete", "DELETE",
           APOLLO_APP "/envs/{env}/accesskeys/{accessKeyId}", manage},
    action{"cluster.get", "GET", APOLLO_CLUSTER, reads},
    action{"cluster.create", "POST",
           APOLLO_V1 "/envs/{env}/apps/{appId}/clusters", create_cluster},
    action{"cluster.delete", "DELETE", APOLLO_CLUSTER, system},
    action{"app-namespace.list", "GET", APOLLO_V1 "/appnamespaces", of_apps},
    action{"app-namespace.list-by-app", "GET", APOLLO_APP "/appnamespaces",
           of_apps},
    action{"app-namespace.get", "GET",
           APOLLO_APP "/appnamespaces/{namespaceName}", of_apps},
    action{"app-namespace.usage", "GET",
           APOLLO_APP "/appnamespaces/{namespaceName}/usage", of_apps},
    action{"app-namespace.public-instances", "GET",
           APOLLO_V1
           "/envs/{env}/appnamespaces/{publicNamespaceName}/instances",
           reads},
    action{"app-namespace.create", "POST", APOLLO_APP "/appnamespaces",
           create_namespace},
    action{"app-namespace.delete", "DELETE",
           APOLLO_APP "/appnamespaces/{namespaceName}", delete_namespace},
    action{"namespace.list", "GET", APOLLO_CLUSTER "/namespaces", reads},
    action{"namespace.get", "GET", APOLLO_NAMESPACE, reads},
    action{"namespace.lock", "GET", APOLLO_NAMESPACE "/lock", reads},
    action{"namespace.usage", "GET", APOLLO_APP_NAMESPACE "/usage", reads},
    action{"namespace.associated-public", "GET",
           APOLLO_NAMESPACE "/associated-public-namespace", reads},
    action{"namespace.release-status", "GET",
           APOLLO_APP "/namespaces/releases/status", of_apps},
    action{"namespace.missing", "GET", APOLLO_APP_CLUSTER "/missing-namespaces",
           reads},
    action{"namespace.create", "POST", APOLLO_V1 "/namespaces",
           create_namespace},
    action{"namespace.create-missing", "POST",
           APOLLO_APP_CLUSTER "/missing-namespaces", create_namespace},
    action{"namespace.delete", "DELETE", APOLLO_APP_NAMESPACE,
           delete_namespace},
    action{"item.list", "GET", APOLLO_NAMESPACE "/items", reads},
    action{"item.branch-list", "GET",
           APOLLO_NAMESPACE "/branches/{branchName}/items", reads},
    action{"item.get", "GET", APOLLO_NAMESPACE "/items/{key}", reads},
    action{"item.get-encoded", "GET", APOLLO_NAMESPACE "/encodedItems/{key}",
           reads},
    action{"item.diff", "POST", APOLLO_NAMESPACE "/items/diff", reads},
    action{"item.create", "POST", APOLLO_NAMESPACE "/items", modifies},
    action{"item.update", "PUT", APOLLO_NAMESPACE "/items/{key}", modifies},
    action{"item.update-encoded", "PUT", APOLLO_NAMESPACE "/encodedItems/{key}",
           modifies},
    action{"item.delete", "DELETE", APOLLO_NAMESPACE "/items/{key}", modifies},
    action{"item.delete-encoded", "DELETE",
           APOLLO_NAMESPACE "/encodedItems/{key}", modifies},
    action{"item.batch-update-text", "PUT", APOLLO_NAMESPACE "/items",
           modifies},
    action{"item.revert", "POST", APOLLO_NAMESPACE "/items/revocation",
           modifies},
    action{"item.sync", "POST", APOLLO_NAMESPACE "/items/synchronize",
           modifies},
    action{"item.syntax-check", "POST", APOLLO_NAMESPACE "/items/validation",
           modifies},
    action{"branch.get", "GET", APOLLO_NAMESPACE "/branches", reads},
    action{"branch.rules", "GET",
           APOLLO_NAMESPACE "/branches/{branchName}/rules", reads},
    action{"branch.create", "POST", APOLLO_NAMESPACE "/branches", modifies},
    action{"branch.merge", "POST",
           APOLLO_NAMESPACE "/branches/{branchName}/merge", releases},
    action{"branch.merge-new", "POST",
           APOLLO_NAMESPACE "/branches/{branchName}", releases},
    action{"branch.update-rules", "PUT",
           APOLLO_NAMESPACE "/branches/{branchName}/rules", modifies},
    action{"branch.delete", "DELETE", APOLLO_NAMESPACE "/branches/{branchName}",
           modifies | releases},
    action{"instance.by-namespace", "GET",
           APOLLO_V1 "/envs/{env}/instances/by-namespace", reads},
    action{"instance.by-release", "GET",
           APOLLO_V1 "/envs/{env}/instances/by-release", reads},
    action{"instance.not-in-releases", "GET",
           APOLLO_V1 "/envs/{env}/instances/by-namespace-and-releases-not-in",
           reads},
    action{"instance.count-by-namespace", "GET", APOLLO_NAMESPACE "/instances",
           reads},
    action{"release.latest", "GET", APOLLO_NAMESPACE "/releases/latest", reads},
    action{"release.active-list", "GET", APOLLO_NAMESPACE "/releases/active",
           reads},
    action{"release.get", "GET", APOLLO_V1 "/envs/{env}/releases/{releaseId}",
           reads},
    action{"release.compare", "GET",
           APOLLO_V1 "/envs/{env}/releases/comparison", reads},
    action{"release.create", "POST", APOLLO_NAMESPACE "/releases", releases},
    action{"release.gray-create", "POST",
           APOLLO_NAMESPACE "/branches/{branchName}/releases", releases},
    action{"release.gray-delete", "POST",
           APOLLO_NAMESPACE "/branches/{branchName}/gray-del-releases",
           releases},
    action{"release.rollback", "PUT",
           APOLLO_V1 "/envs/{env}/releases/{releaseId}/rollback", releases},
    action{"role.app-users", "GET", APOLLO_APP "/role-users", manage},
    action{"role.namespace-users", "GET",
           APOLLO_APP "/namespaces/{namespaceName}/role-users", manage},
    action{"role.namespace-env-users", "GET",
           APOLLO_APP "/envs/{env}/namespaces/{namespaceName}/role-users",
           manage},
    action{"role.cluster-namespace-users", "GET",
           APOLLO_APP_CLUSTER "/namespaces/role-users", manage},
    action{"role.has-app-permission", "GET",
           APOLLO_APP "/permissions/{permissionType}", manage},
    action{"role.has-namespace-permission", "GET",
           APOLLO_APP
           "/namespaces/{namespaceName}/permissions/{permissionType}",
           manage},
    action{
        "role.has-env-namespace-permission", "GET",
        APOLLO_APP
        "/envs/{env}/namespaces/{namespaceName}/permissions/{permissionType}",
        manage},
    action{"role.has-cluster-namespace-permission", "GET",
           APOLLO_APP_CLUSTER "/namespaces/permissions/{permissionType}",
           manage},
    action{"role.init-app-permission", "POST",
           APOLLO_APP "/namespaces/{namespaceName}/permission-init", manage},
    action{"role.init-cluster-namespace-permission", "POST",
           APOLLO_APP_CLUSTER "/namespaces/permission-init", manage},
    action{"role.assign-app", "POST", APOLLO_APP "/roles/{roleType}", manage},
    action{"role.assign-namespace", "POST",
           APOLLO_APP "/namespaces/{namespaceName}/roles/{roleType}", manage},
    action{"role.assign-namespace-env", "POST",
           APOLLO_APP "/envs/{env}/namespaces/{namespaceName}/roles/{roleType}",
           manage},
    action{"role.assign-cluster-namespace", "POST",
           APOLLO_APP_CLUSTER "/roles/{roleType}", manage},
    action{"role.remove-app", "DELETE", APOLLO_APP "/roles/{roleType}", manage},
    action{"role.remove-namespace", "DELETE",
           APOLLO_APP "/namespaces/{namespaceName}/roles/{roleType}", manage},
    action{"role.remove-namespace-env", "DELETE",
           APOLLO_APP "/envs/{env}/namespaces/{namespaceName}/roles/{roleType}",
           manage},
    action{"role.remove-cluster-namespace", "DELETE",
           APOLLO_APP_CLUSTER "/roles/{roleType}", manage},
    action{"user.search", "GET", APOLLO_V1 "/users", users},
    action{"user.get", "GET", APOLLO_V1 "/users/{userId}", users},
    action{"user.create-or-update", "POST", APOLLO_V1 "/users", users},
    action{"user.change-enabled", "PUT", APOLLO_V1 "/users/enabled", users},
    action{"system.create-app-role-users", "GET",
           APOLLO_V1 "/system/roles/create-application/role-users", system},
    action{"system.has-create-app-permission", "GET",
           APOLLO_V1 "/system/roles/create-application", system},
    action{"system.manage-app-master-enabled", "GET",
           APOLLO_V1 "/system/role/manage-app-master", system},
    action{"system.add-create-app-role-users", "POST",
           APOLLO_V1 "/system/roles/create-application", system},
    action{"system.remove-create-app-role-user", "DELETE",
           APOLLO_V1 "/system/roles/create-application", system},
    action{"system.add-manage-app-master", "POST", APOLLO_APP "/roles/master",
           system},
    action{"system.remove-manage-app-master", "DELETE",
           APOLLO_APP "/roles/master", system},
    action{"system.root-permission", "GET", APOLLO_V1 "/permissions/root",
           system},
};

} // namespace muster::apollo::actions
