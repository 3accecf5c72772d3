#include "protocols/apis/consul/v1/services/datacenters.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "protocols/apis/consul/v1/services/namespaces.hpp"

namespace muster::consul::v1 {

namespace {
namespace remote_paths {

constexpr std::string_view copied[] = {"/v1/catalog/service",
                                       "/v1/catalog/node",
                                       "/v1/catalog/connect/", "/v1/health/"};

/// Tokens, snapshots and the administration of a cluster are not among these.
constexpr std::string_view forwardable[] = {"/v1/catalog/",
                                            "/v1/health/",
                                            "/v1/kv/",
                                            "/v1/txn",
                                            "/v1/session/",
                                            "/v1/query",
                                            "/v1/event/",
                                            "/v1/status/",
                                            "/v1/coordinate/",
                                            "/v1/config",
                                            "/v1/connect/intentions",
                                            "/v1/discovery-chain/",
                                            "/v1/internal/ui/"};

bool has_prefix(std::string_view path, std::span<const std::string_view> all) {
  return std::ranges::any_of(
      all, [path](std::string_view front) { return path.starts_with(front); });
}

} // namespace remote_paths
} // namespace

std::vector<remote_ptr> other_datacenters(const call& c) {
  std::vector<remote_ptr> out;
  if (const auto all = c.at.others && !c.is_forwarded ? c.at.others() : nullptr)
    for (const auto& one : *all)
      out.emplace_back(all, &one);
  return out;
}

remote_ptr find_datacenter(const call& c, std::string_view name) {
  if (name.empty() || name == c.at.datacenter)
    return nullptr;
  for (auto& one : other_datacenters(c))
    if (one->name == name)
      return std::move(one);
  return nullptr;
}

bool is_for_other(call& c, std::string_view name) {
  c.remote = find_datacenter(c, name);
  if (!c.remote && !name.empty() && name != c.at.datacenter)
    refuse(500, "No path to datacenter");
  return c.remote != nullptr;
}

bool is_served_by_copy(const endpoint& to, const call& c) {
  return remote_paths::has_prefix(to.pattern, remote_paths::copied)
         && !c.has("consistent") && other_namespace(c).empty();
}

void enter_copy(call& c, remote_ptr of) {
  c.stored = of->services;
  c.merged = catalog::as_merged(c.stored);
  c.remote = std::move(of);
}

bool is_forwardable(std::string_view path) {
  return remote_paths::has_prefix(path, remote_paths::forwardable);
}

reply forwarded(const call& c, std::string_view path) {
  if (!is_forwardable(path))
    refuse(500, "No path to datacenter: Muster does not forward this request; "
                "send it to a node of "
                    + c.remote->name);
  if (!c.remote->takes_requests)
    refuse(500, "No path to datacenter: this request needs `musterctl "
                "federation export --requests` in both "
                    + c.at.datacenter + " and " + c.remote->name);
  return {.effect = handed_over::other_datacenter};
}

} // namespace muster::consul::v1
