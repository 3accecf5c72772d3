// Istio's rules and Consul's config entries, from their text to Envoy's and
// gRPC's resources.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/utf8.hpp"
#include "protocols/apis/xds/mapping/registry.hpp"
#include "protocols/apis/xds/mapping/routes.hpp"
#include "protocols/apis/xds/rules/consul_rules.hpp"
#include "protocols/apis/xds/rules/istio_rules.hpp"
#include "protocols/apis/xds/rules/names.hpp"

using namespace muster;
using namespace muster::xds;

namespace {

void require(bool condition) {
  if (!condition)
    std::abort();
}

/// Every cluster that a route names must exist, or gRPC would wait for it.
void check_resources(const rule_set& rules) {
  std::set<std::string> named, existing;
  for (const auto& [key, routing] : rules.all()) {
    std::vector<std::string> problems;
    const auto made = encode_service({key, nullptr, routing}, problems);
    if (!made)
      continue;
    for (const auto& one : made->clusters)
      existing.insert(one.name);
    // Without its routes for other clients, a name leads to its own service.
    if (made->has_hosts() && !made->has_routes_by_client)
      for (const auto& routes : made->routes)
        named.merge(clusters_of_routes(routes->bytes));
  }
  require(std::ranges::includes(existing, named));
}

} // namespace

/// Messages are text, and an Istio rule stays within its namespace.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string_view text{reinterpret_cast<const char*>(data), size};
  rule_set istio;
  istio.put("config", read_istio_rules(text, "shop", "nacos"));
  rule_set consul;
  for (const auto kind : consul_rule_kinds)
    consul.put(std::string(kind), read_consul_entry(kind, "web", text));
  for (auto* rules : {&istio, &consul}) {
    rules->resolve([](const service_key&) { return std::nullopt; });
    for (const auto& one : rules->problems())
      require(is_utf8(one.message));
    check_resources(*rules);
  }
  for (const auto& [key, routing] : istio.all())
    require(key.space == "shop"
            && parse_name(canonical_name(key), "public") == key);
  return 0;
}
