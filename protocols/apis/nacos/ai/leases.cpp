#include "protocols/apis/nacos/ai/leases.hpp"

#include <optional>
#include <utility>

#include "actors/core/naming/internal_namespace.hpp"
#include "actors/core/naming/publication.hpp"
#include "protocols/base/text/digest.hpp"
#include "protocols/frontend/store/instance_calls.hpp"

namespace muster::nacos::ai::leases {

namespace {

/// A lease outlives its endpoint. Otherwise a client could lose one endpoint,
/// renew the others and never learn that it has to register again.
constexpr milliseconds lease_timeout = 2 * expire_timeout;

/// It has its own namespace, so that no tenant can read it or fill its quota.
const service_key& lease_service() {
  static const service_key key{std::string(internal_namespace), "mcp-clients",
                               "leases"};
  return key;
}

/// Returns the registry's client ID for the lease and its endpoint. It includes
/// the user, so that not even a lagging node lets another user change them.
std::string holder_of(const lease& one) {
  std::string text;
  for (const auto* part :
       {&one.client_id, &one.user, &one.space, &one.service.space,
        &one.service.group, &one.service.service})
    text.append(*part).append(1, '\0');
  return std::string("mcp-")
      .append(common::md5_hex(text))
      .append(naming::heart_beat_suffix);
}

/// The times in responses must apply regardless of the node's settings.
void set_timeouts(naming::instance& of, milliseconds expiry) {
  const auto set = [&of](std::string_view key, milliseconds time) {
    of.metadata.set(key, std::to_string(time.count()));
  };
  set("preserved.heart.beat.interval", heartbeat_interval);
  set("preserved.heart.beat.timeout", unhealthy_timeout);
  set("preserved.ip.delete.timeout", expiry);
}

naming::instance record_of(const lease& one) {
  naming::instance out;
  // Instances are sorted by address, which makes it the lookup key.
  out.ip = common::md5_hex(one.client_id);
  out.enabled = false;
  out.metadata = {{"user", one.user},
                  {"namespaceId", one.space},
                  {"mcpName", one.server},
                  {"address", one.address},
                  {"serviceNamespaceId", one.service.space},
                  {"groupName", one.service.group},
                  {"serviceName", one.service.service}};
  set_timeouts(out, lease_timeout);
  return out;
}

} // namespace

std::vector<lease> of_client(const api::node& node,
                             std::string_view client_id) {
  std::vector<lease> out;
  const auto view = common::view_of(node, lease_service().view());
  if (!view)
    return out;
  for (const auto& host :
       naming::hosts_at(view->hosts, common::md5_hex(client_id), 0)) {
    const auto text = [&host](std::string_view key) {
      return std::string(host->registered->metadata.get(key));
    };
    lease one{
        std::string(client_id),
        text("user"),
        text("namespaceId"),
        text("mcpName"),
        text("address"),
        {text("serviceNamespaceId"), text("groupName"), text("serviceName")}};
    // The naming APIs can add instances here, but not with this client ID.
    if (host->client_id.view() == holder_of(one))
      out.push_back(std::move(one));
  }
  return out;
}

awaitable<result<void>> grant(common::call_scope by, const lease& one,
                              naming::instance endpoint) {
  const auto holder = holder_of(one);
  const auto record = record_of(one);
  set_timeouts(endpoint, expire_timeout);
  MUSTER_CO_TRY(
      co_await common::register_instance(by, one.service, holder, endpoint));
  co_return co_await common::register_instance(by, lease_service(), holder,
                                               record);
}

awaitable<result<bool>> renew(common::call_scope by, const lease& one) {
  const auto holder = holder_of(one);
  const auto endpoint =
      co_await common::beat_instance(by, one.service, holder, std::nullopt);
  MUSTER_CO_TRY(endpoint);
  // The lease stays until it expires, because SDKs retry a failed heartbeat and
  // act only on the last response.
  if (!endpoint->known)
    co_return false;
  const auto record =
      co_await common::beat_instance(by, lease_service(), holder, std::nullopt);
  MUSTER_CO_TRY(record);
  co_return record->known;
}

awaitable<result<void>> revoke(common::call_scope by, const lease& one) {
  const auto holder = holder_of(one);
  const common::instance_at ephemeral;
  // In this order, a failure leaves an endpoint that expires.
  MUSTER_CO_TRY(
      co_await common::remove_instance(by, lease_service(), holder, ephemeral));
  co_return co_await common::remove_instance(by, one.service, holder,
                                             ephemeral);
}

} // namespace muster::nacos::ai::leases
