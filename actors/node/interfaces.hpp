#pragma once

#include <memory>
#include <string>
#include <vector>

#include "protocols/common/requests/route.hpp"

namespace muster::admin {
struct backup_parts;
} // namespace muster::admin

namespace muster::nacos {
struct audit_parts;
struct http_parts;
struct oauth_parts;
struct topology_parts;
} // namespace muster::nacos

/// What clients can call at this server.
namespace muster {

/// Everything the HTTP listener serves, in the order in which it is asked. The
/// parts are for the handlers; Nacos' routes are reached below `nacos_path`
/// too.
std::vector<common::product>
http_products(std::shared_ptr<const nacos::http_parts> nacos,
              std::shared_ptr<const nacos::topology_parts> topology,
              std::shared_ptr<const nacos::audit_parts> audit,
              std::shared_ptr<const nacos::oauth_parts> oauth,
              std::shared_ptr<const admin::backup_parts> backup,
              const std::string& nacos_path);

/// `http METHOD PATH` for each route and `grpc TYPE` for each message, one a
/// line, from the tables that dispatch them; and the two messages that open a
/// connection. Then Consul's routes, as `consul::list_routes` has them. The
/// console page's own routes are `console METHOD PATH`.
std::string list_requests();
/// Its last parts: `DOOR METHOD PATH` for each route of these doors.
std::string list_apollo_routes();
std::string list_conflux_routes();
std::string list_memquorum_routes();

} // namespace muster
