#include "actors/node/security/strict_routes.hpp"

#include <algorithm>
#include <string_view>

namespace muster {

namespace {

/// Patterns below a product's context path. The manual lists them.
constexpr std::string_view public_patterns[] = {
    // Health probes.
    "/health", "/health/live", "/health/ready", "/ready", "/actuator/health",
    "/v1/cs/health", "/v3/console/health", "/v3/console/health/detailed",
    "/api/v1/memory/health", "/v0/health", "/v0/ping",
    // Landing pages, which containers also use as probes.
    "/", "/nacos", "/nacos/",
    // What login pages read.
    "/v3/auth/oauth/providers", "/v3/auth/oauth/login/{provider}",
    "/v1/console/server/state", "/v1/console/server/guide",
    "/v1/console/server/announcement", "/v3/console/server/state",
    "/v3/console/server/guide", "/v3/console/server/announcement",
    // Apollo's clients do not sign the request that finds the servers.
    "/services/config", "//services/config"};

bool is_public_route(std::string_view pattern,
                     const common::permission& needs) {
  return needs.recorded == common::audited::log_in
         || pattern.ends_with("/liveness") || pattern.ends_with("/readiness")
         || std::ranges::find(public_patterns, pattern)
                != std::end(public_patterns);
}

common::permission strict_permission(const common::product& owner,
                                     const common::route& row) {
  using common::action;
  using common::resource;
  using common::scope;
  if (row.needs.what != action::none)
    return row.needs;
  auto pattern = row.pattern;
  if (owner.name == "apollo") {
    // The Open API authenticates every request itself.
    if (pattern.starts_with("/openapi/"))
      return row.needs;
    if (constexpr std::string_view env = "/envs/{env}";
        pattern.starts_with(env))
      pattern.remove_prefix(env.size());
    // With a permission, these handlers require an access key.
    if (pattern.starts_with("/configs/") || pattern.starts_with("/configfiles/")
        || pattern.starts_with("/notifications"))
      return {scope::product, action::read};
  }
  // Conflux's handlers require an account or a webhook's signature.
  if (pattern.ends_with("/proposals/{id}/approve")
      || pattern.ends_with("/proposals/{id}/reject"))
    return row.needs;
  if (is_public_route(pattern, row.needs))
    return row.needs;
  // Creating the first administrator. A login is not enough: LDAP and OIDC
  // users can log in before there is an administrator.
  if (row.needs.recorded == common::audited::change)
    return {scope::accounts, action::write, resource::fixed, "console/users"};
  return {scope::open, action::read, resource::identity};
}

} // namespace

void strict_routes::apply(std::span<common::product> products) {
  for (auto& product : products) {
    auto& table =
        tables_.emplace_back(product.routes.begin(), product.routes.end());
    for (auto& row : table)
      row.needs = strict_permission(product, row);
    product.routes = table;
  }
}

} // namespace muster
