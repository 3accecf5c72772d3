#include "actors/node/interfaces.hpp"

#include <string_view>
#include <utility>

#include "actors/node/settings/settings.hpp"
#include "protocols/console/routes.hpp"
#include "protocols/consul/http/routes.hpp"
#include "protocols/muster/health.hpp"
#include "protocols/muster/import.hpp"
#include "protocols/muster/routes.hpp"
#include "protocols/muster/status.hpp"
#include "protocols/nacos/ai/http/routes.hpp"
#include "protocols/nacos/clients/routes.hpp"
#include "protocols/nacos/core/routes.hpp"
#include "protocols/nacos/grpc/message_table.hpp"
#include "protocols/nacos/grpc/unary.hpp"
#include "protocols/nacos/http/audit.hpp"
#include "protocols/nacos/http/configs/routes.hpp"
#include "protocols/nacos/http/oauth.hpp"
#include "protocols/nacos/http/parts.hpp"
#include "protocols/nacos/http/prometheus.hpp"
#include "protocols/nacos/http/routes.hpp"
#include "protocols/nacos/http/topology.hpp"
#include "protocols/nacos/http/transfer/routes.hpp"
#include "protocols/nacos/naming/probe_routes.hpp"
#include "protocols/nacos/naming/routes.hpp"

namespace muster {

std::vector<common::product>
http_products(std::shared_ptr<const nacos::http_parts> nacos,
              std::shared_ptr<const nacos::topology_parts> topology,
              std::shared_ptr<const nacos::audit_parts> audit,
              std::shared_ptr<const nacos::oauth_parts> oauth,
              std::shared_ptr<const admin::backup_parts> backup,
              const std::string& nacos_path) {
  return {nacos::http_product(nacos, nacos_path),
          nacos::clients::listeners_product(nacos, nacos_path),
          nacos::clients::naming_product(nacos, nacos_path),
          nacos::transfer::product(nacos, nacos_path),
          nacos::topology_product(std::move(topology), nacos_path),
          nacos::configs::admin_product(nacos, nacos_path),
          nacos::naming_admin_product(nacos, nacos_path),
          nacos::audit_product(std::move(audit), nacos_path),
          nacos::oauth_product(std::move(oauth), nacos_path),
          nacos::ai_product(nacos, nacos_path),
          nacos::mcp_registry_product(),
          admin::import_product(),
          admin::http_product(),
          admin::backup_product(std::move(backup))};
}

std::string list_requests() {
  std::string out;
  const settings defaults;
  const auto& path = defaults.server.context_path;
  auto products =
      http_products(nullptr, nullptr, nullptr, nullptr, nullptr, path);
  products.push_back(nacos::prometheus_product(path, true));
  nacos::add_core(products, nullptr, path);
  products.push_back(nacos::probes_product(nullptr, nullptr, path));
  admin::add_health(products, {}, path);
  products.push_back(admin::status_product({}));
  products.push_back(admin::exposure_product({}));
  products.push_back(console::signpost_product(nullptr));
  for (const auto& product : products)
    for (const auto& row : product.routes) {
      out += "http ";
      out += http::to_string(row.verb);
      out += ' ';
      out += product.context_path;
      out += row.pattern;
      out += '\n';
    }
  for (const auto page = console::page_product(nullptr);
       const auto& row : page.routes) {
    out.append("console ").append(http::to_string(row.verb));
    out.append(" ").append(row.pattern).append("\n");
  }
  const auto add_message = [&out](std::string_view name) {
    out += "grpc ";
    out += name;
    out += '\n';
  };
  add_message(nacos::remote::server_check);
  add_message(nacos::remote::connection_setup);
  for (const auto& type : nacos::remote::message_types())
    // What only servers send each other is refused at this port.
    if (type.from != nacos::remote::source::cluster)
      add_message(type.name);
  return out + consul::list_routes() + list_conflux_routes()
         + list_memquorum_routes() + list_apollo_routes();
}

} // namespace muster
