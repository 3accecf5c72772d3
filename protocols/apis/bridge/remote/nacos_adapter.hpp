#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>

#include "protocols/apis/bridge/remote/adapters.hpp"
#include "protocols/outbound/remote/nacos_client.hpp"

/// What the files of the Nacos adapter share.
namespace muster::bridge {

using remote::nacos_client;
using remote::nacos_route;

inline remote::nacos_dependencies for_nacos(adapter_dependencies dependencies) {
  const auto& connection = dependencies.bridge.connection();
  return {std::move(dependencies.endpoint), dependencies.time,
          connection.user(), connection.secret()};
}

/// Reads the numbers of instances of all services in the namespace.
async<void> read_nacos_counts(nacos_client& client, std::string space,
                              std::map<service_key, std::string>& into);
std::unique_ptr<remote_registry> make_nacos_registry(nacos_client& client);

} // namespace muster::bridge
