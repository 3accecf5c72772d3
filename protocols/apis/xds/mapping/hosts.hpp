#pragma once

#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/apis/xds/mapping/registry.hpp"

/// Assigns xDS virtual host names to services, and resolves conflicts. Pure.
namespace muster::xds {

/// The Host headers of each service, in lower case, for a client in the
/// namespace `home`. None occurs twice, because Envoy would reject all routes.
std::vector<std::vector<std::string>>
assign_hosts(std::span<const service_resources* const> services,
             std::string_view home, std::string_view domain_suffix);

/// Finds the services whose names can clash. Used on one thread.
class namesake_index {
public:
  void add(const service_resources& service);
  void remove(const service_resources& service);
  /// The canonical names of the others, but only of the first few.
  std::vector<std::string> namesakes_of(const service_resources& service) const;

private:
  std::set<std::pair<std::uint64_t, std::string>> names_;
};

/// Describes the names that `service` loses to `others`, and marks the service
/// if its ServiceEntry is one of them.
void settle_clashes(service_resources& service,
                    std::span<const service_resources* const> others,
                    const mapping_settings& settings, bool serves_istio,
                    std::vector<std::string>& problems,
                    std::vector<std::string>& notes);

} // namespace muster::xds
