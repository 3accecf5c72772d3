// The part of service_core that shows instances of the catalog of hosts.
#include <algorithm>
#include <set>

#include "actors/core/naming/service_core.hpp"

namespace muster::naming {

void service_core::show_catalog(std::vector<catalog_instance> all,
                                steady_time now) {
  for (auto& each : all)
    each.registered = filled_in(each.registered);
  const bool is_same =
      std::ranges::equal(all, catalog_, [&](const auto& a, const auto& b) {
        const auto has_lapsed = [&](const catalog_instance& one) {
          return one.lapses_at && *one.lapses_at <= lapsed_until_;
        };
        return a.id == b.id && *a.registered == *b.registered
               && has_lapsed(a) == has_lapsed(b);
      });
  catalog_ = std::move(all);
  if (lapse_catalog(now) || !is_same)
    touched(now);
}

/// True if one has lapsed since the last call.
bool service_core::lapse_catalog(steady_time now) {
  const auto before = std::exchange(lapsed_until_, now);
  return std::ranges::any_of(catalog_, [&](const catalog_instance& one) {
    return one.lapses_at && *one.lapses_at > before && *one.lapses_at <= now;
  });
}

void service_core::add_catalog(service_view& view) const {
  if (catalog_.empty())
    return;
  view.kind_is_open = !std::exchange(view.kind_fixed, true);
  // Two entries would double an instance's traffic.
  std::set<std::pair<std::string_view, std::uint16_t>> taken;
  for (const auto& each : hosts_)
    taken.emplace(each->registered->ip, each->registered->port);
  // A process that came back with another id has left a critical one behind.
  for (const bool healthy : {true, false})
    for (const auto& each : catalog_) {
      const auto& one = *each.registered;
      if (one.healthy != healthy || !taken.emplace(one.ip, one.port).second)
        continue;
      auto shown = std::make_shared<hosted_instance>(
          *host(each.registered, each.id, health::as_registered, nullptr));
      shown->source = each.lapses_at && *each.lapses_at <= lapsed_until_
                          ? instance_source::catalog_lapsed
                          : instance_source::catalog;
      view.hosts.push_back(std::move(shown));
    }
  std::ranges::stable_sort(view.hosts, stands_before);
}

} // namespace muster::naming
