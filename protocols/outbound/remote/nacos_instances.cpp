#include "protocols/outbound/remote/nacos_instances.hpp"

#include <string>

namespace muster::remote {

parameters service_fields(const nacos_client& client, const service_key& key) {
  return {{"namespaceId", key.space},
          {"groupName", key.group},
          {"serviceName",
           client.has_v3() ? key.service : key.group + "@@" + key.service}};
}

parameters instance_fields(const nacos_client& client, const service_key& key,
                           const naming::instance& host, bool is_ephemeral) {
  auto fields = service_fields(client, key);
  fields.emplace_back("ip", std::string(host.ip));
  fields.emplace_back("port", std::to_string(host.port));
  fields.emplace_back("clusterName", std::string(host.cluster));
  fields.emplace_back("ephemeral", is_ephemeral ? "true" : "false");
  return fields;
}

async<void> send_nacos_heartbeat(nacos_client& client, parameters fields) {
  const nacos_route heartbeat{client.has_v3() ? "POST" : "PUT",
                              "/v1/ns/instance/beat", "/v3/client/ns/instance"};
  fields.emplace_back("heartBeat", "true");
  const json_reader parse =
      [](const common::json_value& response) -> result<void> {
    if (const auto code = response["code"].text();
        code != "0" && code != "10200")
      return fail(errc::not_found, "Nacos does not know the instance");
    return {};
  };
  co_return co_await client.call(heartbeat, fields, parse);
}

} // namespace muster::remote
