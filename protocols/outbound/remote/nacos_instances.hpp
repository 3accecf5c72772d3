#pragma once

#include "actors/core/model/keys.hpp"
#include "actors/core/naming/view.hpp"
#include "protocols/outbound/remote/nacos_client.hpp"

/// Requests about services and instances. Their fields depend on the version of
/// Nacos, so the client must be connected.
namespace muster::remote {

parameters service_fields(const nacos_client& client, const service_key& key);

/// The fields that identify an instance.
parameters instance_fields(const nacos_client& client, const service_key& key,
                           const naming::instance& host, bool is_ephemeral);

/// Renews the ephemeral instance that `fields` identify. Fails with `not_found`
/// if Nacos does not know it.
async<void> send_nacos_heartbeat(nacos_client& client, parameters fields);

} // namespace muster::remote
