// The part of service_core that lists instances from the host catalog, and
// those that are synced from other systems and datacenters.
#include <memory>
#include <utility>

#include "actors/core/naming/bridged.hpp"
#include "actors/core/naming/service_core.hpp"

namespace muster::naming {

bool service_core::has_lapsed(const catalog_instance& one) const noexcept {
  return one.lapses_at && *one.lapses_at <= catalog_->lapsed_until;
}

void service_core::change_catalog(catalog_changes changes, steady_time now) {
  // The part must exist before it is given the current time.
  if (!changes.empty())
    catalog_.edit();
  bool changed = lapse_catalog(now);
  for (auto& [key, is] : changes) {
    auto& part = catalog_.edit();
    std::optional<catalog_instance> was;
    if (auto known = part.by_key.extract(key)) {
      was = std::move(known.mapped());
      const auto& one = *was->registered;
      part.endpoints.at({one.ip, one.port})
          .candidates.erase({!one.healthy, key});
      if (was->lapses_at)
        part.lapses.erase({*was->lapses_at, key});
    }
    if (is) {
      is->registered = filled_in(is->registered);
      const auto& one = *is->registered;
      part.endpoints[{one.ip, one.port}].candidates.emplace(!one.healthy, key);
      if (is->lapses_at && !has_lapsed(*is))
        part.lapses.emplace(*is->lapses_at, key);
      part.by_key.emplace(key, *is);
    }
    if (was && is && was->id == is->id && *was->registered == *is->registered
        && has_lapsed(*was) == has_lapsed(*is))
      continue;
    for (const auto* each : {&was, &is})
      if (*each) {
        const auto& one = *(*each)->registered;
        part.outdated.emplace(one.ip, one.port);
        note_moved(one);
        changed = true;
      }
  }
  if (changed)
    touched(now);
}

void service_core::load_synced(catalog_changes all, steady_time now) {
  std::set<std::string> gone;
  for (const auto& [key, one] : catalog_->by_key)
    if (one.is_synced)
      gone.insert(key);
  for (const auto& [key, one] : remote_->by_key)
    gone.insert(key);
  for (const auto& [key, one] : all)
    gone.erase(key);
  for (const auto& key : gone)
    all.emplace_back(key, std::nullopt);
  change_synced(std::move(all), now);
}

void service_core::change_synced(catalog_changes changes, steady_time now) {
  catalog_changes local;
  for (auto& each : changes) {
    if (each.first.starts_with(remote_source_prefix)) {
      change_remote(each.first, each.second);
      touched(now);
    } else {
      local.push_back(std::move(each));
    }
  }
  change_catalog(std::move(local), now);
}

/// Overrides do not apply, because operators make them at the instance's home.
void service_core::change_remote(const std::string& key,
                                 const std::optional<catalog_instance>& one) {
  auto& [by_key, hosts] = remote_.edit();
  if (const auto was = by_key.extract(key))
    hosts.erase(locate(hosts, was.mapped()).index());
  if (one) {
    const auto shown = filled_in(one->registered);
    auto made = std::make_shared<const hosted_instance>(hosted_instance{
        shown, shown, one->id, nullptr, instance_source::remote});
    insert_into(hosts, made);
    by_key.emplace(key, std::move(made));
  } else if (by_key.empty()) {
    remote_.reset();
  }
}

void service_core::add_remote(service_view& view) const {
  if (remote_->by_key.empty())
    return;
  view.remote = remote_->hosts;
  if (!std::exchange(view.kind_fixed, true))
    view.kind_is_open = true;
  const auto chosen = definition_->metadata.find(remote_use_key);
  view.uses_remote =
      chosen == definition_->metadata.end()
          ? rules_.remote
          : remote_use_named(chosen->second).value_or(rules_.remote);
}

/// Returns true if an instance has expired since the last call.
bool service_core::lapse_catalog(steady_time now) {
  if (!catalog_.is_allocated())
    return false;
  auto& part = catalog_.edit();
  part.lapsed_until = now;
  bool any = false;
  while (!part.lapses.empty() && part.lapses.begin()->first <= now) {
    const auto& one = *part.by_key.at(part.lapses.begin()->second).registered;
    part.outdated.emplace(one.ip, one.port);
    part.lapses.erase(part.lapses.begin());
    any = true;
  }
  return any;
}

/// Brings the service's own hosts in `catalog_part::merged` up to date.
void service_core::merge_own_hosts() {
  auto& part = catalog_.edit();
  if (part.merged.empty())
    part.merged = part.merged_own = hosts_;
  const auto outdate = [&part](const hosted_ptr& one) {
    part.outdated.emplace(one->registered->ip, one->registered->port);
  };
  hosts_.compare_with(part.merged_own, stands_before,
                      [&](const hosted_ptr* was, const hosted_ptr* is) {
                        if (was && is && *was == *is)
                          return;
                        if (was) {
                          part.merged.erase(locate(part.merged, *was).index());
                          outdate(*was);
                        }
                        if (is) {
                          insert_into(part.merged, *is);
                          outdate(*is);
                        }
                      });
  part.merged_own = hosts_;
}

void service_core::merge_endpoint(const endpoint& where) {
  auto& part = catalog_.edit();
  const auto found = part.endpoints.find(where);
  if (found == part.endpoints.end())
    return;
  auto& [candidates, shown] = found->second;
  if (const auto was = std::exchange(shown, nullptr))
    part.merged.erase(locate(part.merged, was).index());
  if (candidates.empty()) {
    part.endpoints.erase(found);
    return;
  }
  // A bridge's copy yields to every registration that is as healthy. It does
  // not yield to the expiring one of a client that has moved back.
  const auto is_bridged = [](const auto& candidate) {
    return candidate.second.starts_with(bridge_source_prefix);
  };
  auto best = std::ranges::find_if_not(candidates, is_bridged);
  if (best == candidates.end() || best->first != candidates.begin()->first)
    best = candidates.begin();
  const auto& one = part.by_key.at(best->second);
  const bool is_healthy_copy = is_bridged(*best) && one.registered->healthy;
  // Two entries would double an instance's traffic.
  for (const auto& own : hosts_at(hosts_, where.first, where.second))
    if (!is_healthy_copy || own->shown->healthy || !own->shown->ephemeral)
      return;
  const auto source = one.is_synced     ? instance_source::synced
                      : has_lapsed(one) ? instance_source::catalog_lapsed
                                        : instance_source::catalog;
  shown = host(one.registered, one.id, health::as_registered, nullptr, source);
  insert_into(part.merged, shown);
}

void service_core::add_catalog(service_view& view) {
  if (catalog_->by_key.empty()) {
    catalog_.reset();
    return;
  }
  view.kind_is_open = !std::exchange(view.kind_fixed, true);
  merge_own_hosts();
  for (const auto& each : std::exchange(catalog_.edit().outdated, {}))
    merge_endpoint(each);
  view.hosts = catalog_->merged;
}

} // namespace muster::naming
