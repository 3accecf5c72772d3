#include "actors/core/naming/view.hpp"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "actors/core/base/ascii.hpp"

namespace muster::naming {

namespace {

/// Doubles stand side by side: hosts are sorted by address.
bool is_double(const std::vector<hosted_ptr>& taken, const hosted_ptr& host) {
  for (auto i = taken.rbegin(); i != taken.rend(); ++i) {
    const auto& a = *(*i)->shown;
    const auto& b = *host->shown;
    if (a.port != b.port || a.ip != b.ip || a.cluster != b.cluster)
      return false;
    if (a == b)
      return true;
  }
  return false;
}

} // namespace

void append_id_prefix(std::string& to, const instance& one) {
  to.append(one.ip.view()).push_back('#');
  to.append(std::to_string(one.port)).push_back('#');
  to.append(one.cluster.view()).push_back('#');
}

std::string id_of(const instance& one, const key_view& service) {
  std::string out = one.custom_id;
  if (out.empty()) {
    append_id_prefix(out, one);
    out.append(service.group).append("@@").append(service.name);
  }
  return out;
}

bool is_default_id(std::string_view id, const instance& one,
                   const key_view& service) {
  const auto takes = [&id](auto... parts) {
    const auto take = [&id](std::string_view part) {
      const bool is_there = id.starts_with(part);
      id.remove_prefix(is_there ? part.size() : 0);
      return is_there;
    };
    return (take(parts) && ...);
  };
  return takes(one.ip.view(), "#", std::to_string(one.port), "#",
               one.cluster.view(), "#", service.group, "@@", service.name)
         && id.empty();
}

bool selects_all(std::string_view clusters) {
  return ascii::trim(clusters).empty();
}

bool names_cluster(std::string_view list, std::string_view cluster) {
  while (!list.empty()) {
    const auto comma = list.find(',');
    if (ascii::trim(list.substr(0, comma)) == cluster)
      return true;
    if (comma == std::string_view::npos)
      break;
    list.remove_prefix(comma + 1);
  }
  return false;
}

std::vector<hosted_ptr> hosts_at(const host_list& hosts, std::string_view ip,
                                 std::uint32_t port) {
  const auto place_of = [](const hosted_ptr& host) {
    const auto& one = *host->registered;
    return std::tuple(std::string_view(one.cluster), std::string_view(one.ip),
                      std::uint32_t{one.port});
  };
  std::vector<hosted_ptr> out;
  for (auto next = hosts.begin(); next != hosts.end();) {
    const std::string_view cluster = (*next)->registered->cluster;
    const auto wanted = std::tuple(cluster, ip, port);
    for (auto at = hosts.partition_point(
             [&](const hosted_ptr& host) { return place_of(host) < wanted; });
         at != hosts.end() && place_of(*at) == wanted; ++at)
      out.push_back(*at);
    next = hosts.partition_point([&](const hosted_ptr& host) {
      return host->registered->cluster <= cluster;
    });
  }
  return out;
}

selected select(const service_view& view, const selection& wanted) {
  selected out;
  out.hosts.reserve(view.hosts.size());
  const bool all = selects_all(wanted.clusters);
  std::size_t healthy = 0;
  for (const auto& host : view.hosts) {
    const auto& shown = *host->shown;
    if (!all && !names_cluster(wanted.clusters, shown.cluster))
      continue;
    const bool is_off =
        !shown.enabled || host->source == instance_source::catalog_lapsed;
    if ((is_off && !wanted.with_disabled)
        || (!shown.healthy && wanted.healthy_only) || is_double(out.hosts, host))
      continue;
    healthy += shown.healthy ? 1 : 0;
    out.hosts.push_back(host);
  }
  if (view.definition.by_hand && !out.hosts.empty())
    out.protect = static_cast<double>(healthy)
                  <= view.definition.protect_threshold
                       * static_cast<double>(out.hosts.size());
  return out;
}

selected select_with_remote(const service_view& view, const selection& wanted) {
  auto out = select(view, wanted);
  const auto takes_traffic = [](const hosted_ptr& host) {
    return host->shown->healthy && host->shown->weight > 0;
  };
  if (view.remote.empty() || view.uses_remote == remote_use::off
      || (view.uses_remote == remote_use::failover
          && std::ranges::any_of(out.hosts, takes_traffic)))
    return out;
  std::set<std::pair<std::string_view, std::uint16_t>> taken;
  for (const auto& host : out.hosts)
    taken.emplace(host->shown->ip, host->shown->port);
  const bool all = selects_all(wanted.clusters);
  for (const auto& host : view.remote) {
    const auto& shown = *host->shown;
    if ((!all && !names_cluster(wanted.clusters, shown.cluster))
        || (!shown.healthy && wanted.healthy_only)
        || !taken.emplace(shown.ip, shown.port).second)
      continue;
    out.hosts.push_back(host);
    // Protection would send traffic to failed instances instead of these.
    out.protect = out.protect && !takes_traffic(host);
  }
  return out;
}

std::optional<remote_use> remote_use_named(std::string_view name) {
  for (const auto& [word, use] :
       {std::pair{"failover", remote_use::failover},
        std::pair{"merge", remote_use::merge}, std::pair{"off", remote_use::off}})
    if (ascii::equal_ignoring_case(ascii::trim(name), word))
      return use;
  return std::nullopt;
}

} // namespace muster::naming
