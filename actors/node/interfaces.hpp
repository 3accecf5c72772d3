#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "protocols/common/requests/loggable_path.hpp"
#include "protocols/common/requests/route.hpp"
#include "protocols/frontend/pipeline/grpc_api.hpp"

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
/// For the same routes, gRPC methods and messages, one line of tab-separated
/// fields each: listener, product, method, path, scope, action, and traits.
std::string list_permissions();

/// Tells logs and traces which paths of any product hold credentials. Call it
/// before a listener starts.
void declare_secret_paths();

/// The tables of a product on the shared ports, without their dependencies.
struct api_tables {
  std::vector<common::product> http = {};
  std::vector<pipeline::grpc_api> grpc = {};
  std::span<const common::secret_path> secret_paths = {};
};
api_tables apollo_tables();
api_tables conflux_tables();
api_tables memquorum_tables();

} // namespace muster
