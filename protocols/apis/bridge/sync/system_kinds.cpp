// The list of adapters.
#include "protocols/apis/bridge/apollo/adapter.hpp"
#include "protocols/apis/bridge/sync/context.hpp"
#include "protocols/apis/bridge/sync/verification.hpp"
#include "protocols/apis/bridge/verify/apollo.hpp"

namespace muster::bridge {

const system_kind& kind_of(wire::System system) {
  static constexpr system_kind unknown;
  switch (system) {
  case wire::NACOS:
    return nacos_kind;
  case wire::CONSUL:
    return consul_kind;
  case wire::APOLLO:
    return apollo_kind;
  default:
    return unknown;
  }
}

std::unique_ptr<verify::survey> survey_of_entries(wire::System system,
                                                  const std::string& scope) {
  return system == wire::APOLLO ? verify::apollo_releases(scope)
                                : verify::consul_keys(scope);
}

result<void> check_system(wire::System system) {
  if (kind_of(system).connect == nullptr)
    return fail(errc::invalid_argument,
                "the system must be NACOS, CONSUL or APOLLO");
  return {};
}

} // namespace muster::bridge
