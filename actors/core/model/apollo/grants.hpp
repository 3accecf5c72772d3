#pragma once

#include <span>
#include <string>
#include <string_view>

#include "actors/core/model/apollo/work.hpp"

/// Roles that are granted and revoked together with Apollo's applications,
/// clusters and namespaces.
///
/// Users' roles are rows in Muster's account tables, so a domain that calls
/// these functions must list `table_id::role_binding` in its `watched_tables`.
namespace muster::model::apollo {

/// Makes these users masters of the application: its owner, its `admins` and
/// the user who creates it. The owner can also modify and release
/// `application`. Names that are not Muster users are skipped.
void grant_masters(work& on, std::string_view app,
                   std::span<const std::string> users);

/// Implements `assignAppRoleToSelf`. `consumer` is the consumer's application
/// ID (`visitor::name`); an unknown one is ignored.
void grant_app_to_consumer(work& on, std::string_view app,
                           std::string_view consumer);

/// Allows the user who created a definition, or associated a public one, to
/// modify and release it everywhere.
void grant_namespace(work& on, std::string_view app, std::string_view name,
                     std::string_view user);

/// Revokes all roles for a deleted object from users and consumers, so that a
/// new object with the same name does not inherit them.
void forget_app_roles(work& on, std::string_view app);
/// Does nothing while the application still defines or uses that name. Call it
/// after the rows have been erased.
void forget_namespace_roles(work& on, std::string_view app,
                            std::string_view name);
void forget_cluster_roles(work& on, const ap::Place& cluster);

} // namespace muster::model::apollo
