#include "protocols/apis/nacos/naming/overview.hpp"

#include <functional>
#include <set>

#include "actors/core/catalog/names.hpp"
#include "actors/core/naming/override_lifetime.hpp"
#include "protocols/apis/nacos/codec/instance_json.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/naming/handlers.hpp"

namespace muster::nacos::naming_admin {

namespace {

std::string_view api_name_of(const naming::hosted_instance& host) {
  if (host.is_synced())
    return host.client_id.view().substr(0, host.client_id.view().find('/'));
  return host.is_own() ? "nacos" : "consul";
}

/// Names the mechanism that keeps the instance registered.
const char* kind_of(const naming::hosted_instance& host) {
  const auto& one = *host.registered;
  if (!host.is_own())
    return host.is_synced() ? "synced" : "catalog";
  if (!one.ephemeral)
    return "persistent";
  return host.client_id == http_client_id(one.ip, one.port, true)
             ? "beats"
             : "connection";
}

} // namespace

void write_apis(common::json_out& out, const naming::service_view& view) {
  std::set<std::string_view, std::greater<>> names;
  for (const auto& host : view.hosts)
    names.insert(api_name_of(*host));
  out.key("doors").values(names);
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
                    const naming::hosted_instance& host, bool has_warning,
                    milliseconds override_kept) {
  const auto& one = *host.shown;
  out.object()
      .member("ip", one.ip)
      .member("port", one.port)
      .member("clusterName", one.cluster)
      .member("healthy", one.healthy)
      .member("warning", has_warning)
      .member("enabled", one.enabled)
      .member("weight", one.weight)
      .member("door", api_name_of(host))
      .member("kind", kind_of(host))
      .member("clientId", host.client_id);
  if (host.is_from_catalog())
    out.member("consulService", catalog::name_in_catalog(service.view()));
  if (!host.is_own() || host.is_draining())
    out.member("inMaintenance", host.is_draining());
  const auto kept = naming::override_lifetime(host.keep_seconds, override_kept);
  out.member("keepSeconds", kept.count() / 1'000);
  write_metadata(out.key("metadata"), one.metadata);
  write_metadata(out.key("registeredMetadata"), host.registered->metadata);
  out.end();
}

} // namespace muster::nacos::naming_admin
