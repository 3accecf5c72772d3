#include "actors/node/front_ends/console_parts.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include <spdlog/spdlog.h>

#include "actors/node/front_ends/http_settings.hpp"
#include "actors/node/front_ends/shared_ports.hpp"
#include "protocols/apollo/module.hpp"
#include "protocols/common/access/oidc_log_in.hpp"
#include "protocols/console/parts.hpp"
#include "protocols/console/routes.hpp"
#include "protocols/consul/http/routes.hpp"
#include "protocols/consul/v1/base/context.hpp"
#include "protocols/consul/v1/keys/kv.hpp"
#include "protocols/frontend/watch/watcher.hpp"
#include "protocols/nacos/http/oauth.hpp"
#include "protocols/probing/networks.hpp"

namespace muster {

namespace {

using common::action;
using common::permission;
using common::resource;
using common::scope;

/// Consul's paths by their fronts, and the permission that a user needs for
/// them beside what Consul's token allows. Empty: to be somebody.
constexpr std::pair<std::string_view, std::string_view> consul_ways[] = {
    {"/v1/internal/acl/authorize", ""},  {"/v1/kv/", "consul/kv"},
    {"/v1/session/", "consul/sessions"}, {"/v1/health/", "consul/health"},
    {"/v1/acl/token", "consul/acl"},     {"/v1/acl/polic", "consul/acl"},
    {"/v1/acl/role", "consul/acl"}};

std::optional<permission> reach_into_consul(const common::route& row) {
  const auto what =
      row.verb == http::method::get ? action::read : action::write;
  for (const auto& [front, name] : consul_ways)
    if (row.pattern.starts_with(front))
      return name.empty()
                 ? permission{scope::console, action::read, resource::identity}
                 : permission{scope::console, what, resource::fixed, name};
  return std::nullopt;
}

/// How the paths end that Apollo's pages read, and those that they change.
/// Tokens, keys, roles and settings are not among them.
constexpr std::string_view apollo_reads[] = {
    "/openapi/v1/apps",       "/envclusters", "/namespaces",
    "/{namespaceName}",       "/branches",    "/rules",
    "/releases/latest",       "/histories",   "/comparison",
    "/instances/by-namespace"};
constexpr std::string_view apollo_changes[] = {"/items", "/releases",
                                               "/rollback"};

/// To be somebody: Apollo's own roles decide the rest.
std::optional<permission> reach_into_apollo(const common::route& row) {
  using ends = std::span<const std::string_view>;
  const bool reads = row.verb == http::method::get;
  if (row.pattern.starts_with("/openapi/v1/"))
    for (const auto end : reads ? ends{apollo_reads} : ends{apollo_changes})
      if (row.pattern.ends_with(end)) {
        permission needs{scope::console, action::read, resource::identity};
        // The Open API tells the audit log itself.
        needs.recorded = common::audited::nothing;
        return needs;
      }
  return std::nullopt;
}

std::optional<permission> reach_of(const common::product& owner,
                                   const common::route& row) {
  if (owner.name == "consul")
    return reach_into_consul(row);
  if (owner.name == "apollo")
    return reach_into_apollo(row);
  auto needs = row.needs;
  // Like metrics it is served by a node that is closed, which is when people
  // look.
  if (row.pattern == "/v1/cluster/status")
    needs.where = scope::metrics;
  for (const auto* front : {"/v3/console/", "/v3/auth/", "/v1/cluster/"})
    if (row.pattern.starts_with(front) && !row.pattern.contains("/oauth/"))
      return needs;
  return std::nullopt;
}

/// Not if nothing but its address keeps people from Consul's port.
bool offers_consul(const front_end_parts& from) {
  const auto& s = from.chosen;
  return from.consul
         && ((s.consul.port != 0 && s.consul_address() == s.server.address)
             || switches_of(s).any()
             || (s.consul.acl_enabled && s.consul.default_policy == "deny"));
}

/// Without accounts the console acts as Apollo's super administrator, which
/// must not bypass the admin token or a port that is bound to loopback.
bool offers_apollo(const front_end_parts& from) {
  const auto& s = from.chosen;
  if (switches_of(s).any())
    return true;
  const bool has_token = !s.of<apollo::api_settings>().admin_token.text.empty();
  const bool is_local_only = probing::is_loopback(s.shared_address())
                             && !probing::is_loopback(s.server.address);
  if (!has_token && !is_local_only)
    return true;
  spdlog::info("the console's Apollo pages are disabled, because they would "
               "bypass {}. Set core.auth.console.enabled to use them with a "
               "login",
               has_token ? "apollo.admin-token"
                         : "the loopback address of Apollo's port");
  return false;
}

} // namespace

common::product console_page(const front_end_parts& from,
                             std::span<const common::product> of_main_port) {
  const auto& s = from.chosen;
  auto parts = std::make_shared<console::parts>();
  std::vector products(of_main_port.begin(), of_main_port.end());
  if (offers_consul(from)) {
    products.push_back(consul::http_product(from.consul_http));
    parts->consul = {s.consul.port, s.consul.acl_enabled,
                     consul::v1::serves_configs(*from.consul)
                         ? from.consul->config_prefix
                         : std::string()};
  }
  if (const auto found = std::ranges::find(from.modules, &apollo::module_spec,
                                           &enabled_module::spec);
      found != from.modules.end() && offers_apollo(from)) {
    for (auto& one : found->api->console_routes())
      products.push_back(std::move(one));
    parts->apollo_port = s.shared.http_port;
  }
  parts->to_apis = std::make_unique<const console::relay>(
      products, &reach_of, http_of(from), from.node);
  parts->watchers =
      std::make_shared<frontend::watch_group>(from.node.watches());
  parts->context_path = s.server.context_path;
  parts->is_tls = s.tls.is_on();
  parts->has_audit = from.audit != nullptr;
  if (from.oidc)
    parts->provider_url = nacos::console_login_url(*from.oidc);
  return console::page_product(std::move(parts));
}

} // namespace muster
