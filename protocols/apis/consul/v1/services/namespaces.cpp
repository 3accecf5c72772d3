#include "protocols/apis/consul/v1/services/namespaces.hpp"

#include <algorithm>

#include "protocols/apis/consul/v1/base/values.hpp"

namespace muster::consul::v1 {

namespace {

/// Prefixes of the routes that read only from the merged snapshot.
constexpr std::string_view selecting[] = {
    "/v1/catalog/service", "/v1/catalog/node", "/v1/health/service/",
    "/v1/health/checks/",  "/v1/health/node/", "/v1/health/state/"};

/// These routes are the same in all namespaces. A client with a configured
/// namespace sends it in every request, even to get its datacenter or log in.
constexpr std::string_view above_namespaces[] = {
    "/v1/status/",       "/v1/catalog/datacenters", "/v1/agent/self",
    "/v1/agent/members", "/v1/agent/version",       "/v1/acl/login",
    "/v1/acl/logout",    "/v1/acl/token/self"};

bool is_among(const endpoint& one, std::span<const std::string_view> fronts) {
  return std::ranges::any_of(
      fronts, [&](auto front) { return one.pattern.starts_with(front); });
}

bool is_default(std::string_view name) {
  return name.empty() || name == "default" || name == public_namespace;
}

[[noreturn]] void refuse_namespace(std::string_view name, const char* why) {
  refuse(400, "Invalid namespace " + quote(name) + ": " + why);
}

} // namespace

std::string_view other_namespace(const call& c) {
  if (c.at.has_namespaces)
    for (const auto name : c.all("ns"))
      if (!name.empty())
        return is_default(name) ? std::string_view{} : name;
  return {};
}

void enter_namespace(const endpoint& to, call& c) {
  const auto name = other_namespace(c);
  if (name.empty() || is_among(to, above_namespaces))
    return;
  if (name == "*")
    refuse_namespace(name, "the wildcard is not supported; name one namespace");
  if (!is_among(to, selecting))
    require_default_namespace(c, name);
  if (!c.of_namespace)
    refuse_namespace(name,
                     "not available through the Consul API; add it to "
                     "consul.namespaces and enable consul.share-services");
  c.merged = c.of_namespace;
}

void require_default_namespace(const call& c, std::string_view name) {
  if (c.at.has_namespaces && !is_default(name))
    refuse_namespace(name,
                     "this request works in the default namespace only; other "
                     "namespaces support only catalog and health reads");
}

} // namespace muster::consul::v1
