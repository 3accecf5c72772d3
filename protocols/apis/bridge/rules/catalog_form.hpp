#pragma once

#include <string>
#include <string_view>

#include "actors/core/catalog/table_snapshot.hpp"
#include "protocols/apis/bridge/rules/instances.hpp"

/// A bridge to Consul carries a registration as an instance whose metadata also
/// has these keys. No key of Consul's own can have a dot. The functions are
/// pure.
namespace muster::bridge::catalog_form {

inline constexpr std::string_view node_key = "consul.node",
                                  node_address_key = "consul.node-address",
                                  /// Set if the service has no address.
    uses_node_address_key = "consul.uses-node-address",
                                  /// `PASSING/WARNING`
    weights_key = "consul.weights";

/// Whether the key is one of those, or another that is not the service's own.
bool is_reserved(std::string_view key, std::string_view value);

/// An instance of a Nacos client has no ID, so its copy gets this one.
std::string derived_id(std::string_view service, const instance& listed);

instance instance_of(const pb::HostRecord& host,
                     const pb::HostedServiceRecord& service,
                     pb::CheckRecord::Status status, bool is_in_maintenance);
instance instance_of(const catalog::instance& stored);
/// The inverse, with one check that has the instance's state.
pb::Registration registration_of(std::string_view service,
                                 const instance& copy);

/// Adds the instances of Nacos clients, and those that were registered through
/// Muster's Consul API, with the overrides of operators. Either can be null.
instance_map originals_in(const naming::service_view* view,
                          const catalog::service* stored,
                          std::string_view name);

} // namespace muster::bridge::catalog_form
