#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "actors/core/model/keys.hpp"
#include "actors/core/model/table.hpp"
#include "muster/command.pb.h"
#include "muster/record.pb.h"

/// The namespace and service tables and the only functions that build their
/// keys. Key layouts are part of the disk format.
namespace muster::model {

using namespace_table = table<table_id::name_space, pb::NamespaceRecord>;
using service_table = table<table_id::service, pb::ServiceRecord>;
using instance_table = table<table_id::instance, pb::InstanceRecord>;
using override_table = table<table_id::instance_override, pb::OverrideRecord>;
/// The instances that the sync domain copies from other systems. Keys start
/// with the service's key.
inline constexpr table_id synced_instances_table{200};

/// Key of a service; also the prefix of its instances and overrides.
std::string key_of(const service_key& key);
std::string key_of(const pb::ServiceKey& key);

/// Key of an instance or override: `service` is the service's key. Without the
/// cluster it is the prefix of all that have this ip and port.
std::string endpoint_prefix(std::string_view service, std::string_view ip,
                            std::uint32_t port);
std::string endpoint_key(std::string_view service, std::string_view ip,
                         std::uint32_t port, std::string_view cluster);

service_key to_service_key(const pb::ServiceKey& key);
/// Throws `state_error` (data_loss) if the bytes are not such a key.
service_key parse_service_key(std::string_view bytes);

} // namespace muster::model
