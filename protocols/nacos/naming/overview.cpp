#include "protocols/nacos/naming/overview.hpp"

#include <algorithm>

#include "actors/core/catalog/names.hpp"
#include "protocols/nacos/codec/instance_json.hpp"
#include "protocols/nacos/codec/names.hpp"
#include "protocols/nacos/naming/handlers.hpp"

namespace muster::nacos::naming_admin {

namespace {

const char* api_name_of(bool is_own) {
  return is_own ? "nacos" : "consul";
}

/// Names the mechanism that keeps the instance registered.
const char* kind_of(const naming::hosted_instance& host) {
  const auto& one = *host.registered;
  if (!host.is_own())
    return "catalog";
  if (!one.ephemeral)
    return "persistent";
  return host.client_id == http_client_id(one.ip, one.port, true)
             ? "beats"
             : "connection";
}

} // namespace

void write_apis(common::json_out& out, const naming::service_view& view) {
  out.key("doors").array();
  for (const bool is_own : {true, false})
    if (std::ranges::any_of(view.hosts, [is_own](const auto& host) {
          return host->is_own() == is_own;
        }))
      out.value(api_name_of(is_own));
  out.end();
}

void write_definition(common::json_out& out,
                      const naming::service_definition& definition) {
  out.member("ephemeral", definition.ephemeral)
      .member("protectThreshold", definition.protect_threshold)
      .member_raw("selector", selector_of(definition))
      .key("metadata");
  write_metadata(out, definition.metadata);
}

void write_overview(common::json_out& out, const service_key& service,
                    const naming::hosted_instance& host) {
  const auto& one = *host.shown;
  out.object()
      .member("ip", one.ip)
      .member("port", one.port)
      .member("clusterName", one.cluster)
      .member("healthy", one.healthy)
      .member("enabled", one.enabled)
      .member("weight", one.weight)
      .member("door", api_name_of(host.is_own()))
      .member("kind", kind_of(host))
      .member("clientId", host.client_id);
  if (!host.is_own())
    out.member("consulService", catalog::name_in_catalog(service.view()))
        .member("inMaintenance", !host.registered->enabled);
  write_metadata(out.key("metadata"), one.metadata);
  write_metadata(out.key("registeredMetadata"), host.registered->metadata);
  out.end();
}

} // namespace muster::nacos::naming_admin
