#include "actors/node/front_ends/console_page.hpp"

#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/node/front_ends/http_settings.hpp"
#include "actors/node/front_ends/module_ports.hpp"
#include "protocols/apis/console/dependencies.hpp"
#include "protocols/apis/console/routes.hpp"
#include "protocols/frontend/auth/oidc_log_in.hpp"
#include "protocols/frontend/watch/watcher.hpp"

namespace muster {

std::optional<common::permission>
reach_into_main_port(const common::route& row) {
  auto needs = row.needs;
  // Like metrics it is served by a node that is closed, which is when people
  // look.
  if (row.pattern == "/v1/cluster/status")
    needs.where = common::scope::metrics;
  // Pages hide a config until they know its masks, also where only the other
  // APIs need a login.
  if (row.pattern.starts_with("/v1/masks"))
    needs.where = common::scope::console;
  if (row.pattern == "/v3/admin/core/lock/list")
    return needs;
  // Clients release locks too often to record it, but here a person takes a
  // lock away from its holder.
  if (row.pattern == "/v3/client/lock" && row.verb == http::method::del) {
    needs.recorded = common::audited::by_action;
    return needs;
  }
  for (const auto* front : {"/v3/console/", "/v3/auth/", "/v1/administrators",
                            "/v1/cluster/", "/v1/changes", "/v1/masks",
                            "/v1/explain/", "/v1/policies", "/v1/webhooks"})
    if (row.pattern.starts_with(front) && !row.pattern.contains("/oauth/"))
      return needs;
  return std::nullopt;
}

common::product console_page(const front_end_dependencies& from,
                             std::span<const common::product> of_main_port) {
  const auto& s = from.chosen;
  auto deps = std::make_shared<console::page_dependencies>();
  std::vector products(of_main_port.begin(), of_main_port.end());
  std::map<std::string_view, frontend::console_filter> by_product;
  for (const auto& [spec, api] : from.modules->enabled) {
    auto offered = api->console_routes(from.modules->context);
    const auto permission_of = api->console_permissions(settings_context_of(s));
    if (!offered || permission_of == nullptr)
      continue;
    // For the module's part of the main port's API, which is already listed.
    by_product[spec->name] = permission_of;
    for (auto& one : offered->routes) {
      by_product[one.name] = permission_of;
      products.push_back(std::move(one));
    }
    deps->modules[spec->name] = {offered->port, offered->has_acl,
                                 std::move(offered->config_prefix)};
  }
  const auto reach_of = [&](const common::product& owner,
                            const common::route& row) {
    const auto found = by_product.find(owner.name);
    return found != by_product.end() ? found->second(row)
                                     : reach_into_main_port(row);
  };
  deps->to_apis = std::make_unique<const console::relay>(
      products, reach_of, http_of(from), from.node);
  deps->watchers = std::make_shared<frontend::watch_group>(from.node.watches());
  deps->context_path = s.server.context_path;
  deps->is_tls = s.tls.is_on();
  deps->has_audit = from.audit != nullptr;
  // With this parameter, the login ends in `main_port_context::enter_console`.
  for (const auto& login : from.oidc)
    deps->providers.push_back(
        {.name = login->settings().values.name,
         .url = login->settings().login_url() + "?then=console"});
  return console::page_product(std::move(deps));
}

} // namespace muster
