#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "protocols/base/http/loggable_path.hpp"
#include "protocols/frontend/routing/route.hpp"

namespace muster::consul {

struct http_dependencies;

/// Where the API is served.
enum class port_kind : std::uint8_t { own, main };

/// Returns Consul's HTTP routes. The listener must not parse their form bodies.
common::product http_product(std::shared_ptr<const http_dependencies> deps,
                             port_kind port = port_kind::own);

/// The routes without their dependencies, for listing them.
common::product listed_product();

/// Old clients name an ACL token by its secret, and the ID of a prepared query
/// grants the permissions of the query's token.
inline constexpr common::secret_path paths_with_secrets[] = {
    {"/v1/acl/clone/"},
    {"/v1/acl/destroy/"},
    {"/v1/acl/info/"},
    {"/v1/acl/token/", "self"},
    {"/v1/query/"}};

/// Lists one route per line as `consul METHOD PATH`, followed by tab-separated
/// fields: its permission, whether it blocks, and how it differs from Consul.
std::string list_routes();

} // namespace muster::consul
