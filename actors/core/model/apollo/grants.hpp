#pragma once

#include <span>
#include <string>
#include <string_view>

#include "actors/core/model/apollo/work.hpp"

/// The roles that come and go with applications, clusters and namespaces.
///
/// Users' roles are rows of Muster's accounts: a domain that calls these has
/// `table_id::role_binding` among its `told_tables`.
namespace muster::model::apollo {

/// Makes these users masters of the application: its owner, its `admins`, a
/// user who makes it. The owner may modify and release `application`, too.
/// Names that are no user of Muster's are passed over.
void grant_masters(work& on, std::string_view app,
                   std::span<const std::string> users);

/// `assignAppRoleToSelf`. `consumer` is the consumer's application id
/// (`visitor::name`); one that is not there is passed over.
void grant_app_to_consumer(work& on, std::string_view app,
                           std::string_view consumer);

/// Lets the user who made a definition, or associated a public one, modify and
/// release it everywhere.
void grant_namespace(work& on, std::string_view app, std::string_view name,
                     std::string_view user);

/// Takes from users and consumers all roles of what is deleted, so that the
/// next of that name begins without them.
void forget_app_roles(work& on, std::string_view app);
/// Those of a name that the application has no definition of and uses nowhere
/// any more; else it does nothing. Call it when the rows are erased.
void forget_namespace_roles(work& on, std::string_view app,
                            std::string_view name);
void forget_cluster_roles(work& on, const ap::Place& cluster);

} // namespace muster::model::apollo
