// The part of service_core that lists instances from the host catalog, and
// those that are synced from other systems and datacenters.
#include <memory>
#include <utility>

#include "actors/core/naming/service_core.hpp"

namespace muster::naming {

bool service_core::has_lapsed(const catalog_instance& one) const noexcept {
  return one.lapses_at && *one.lapses_at <= lapsed_until_;
}

void service_core::change_catalog(catalog_changes changes, steady_time now) {
  bool changed = lapse_catalog(now);
  for (auto& [key, is] : changes) {
    std::optional<catalog_instance> was;
    if (auto known = catalog_.extract(key)) {
      was = std::move(known.mapped());
      const auto& one = *was->registered;
      endpoints_.at({one.ip, one.port}).candidates.erase({!one.healthy, key});
      if (was->lapses_at)
        lapses_.erase({*was->lapses_at, key});
    }
    if (is) {
      is->registered = filled_in(is->registered);
      const auto& one = *is->registered;
      endpoints_[{one.ip, one.port}].candidates.emplace(!one.healthy, key);
      if (is->lapses_at && !has_lapsed(*is))
        lapses_.emplace(*is->lapses_at, key);
      catalog_.emplace(key, *is);
    }
    if (was && is && was->id == is->id && *was->registered == *is->registered
        && has_lapsed(*was) == has_lapsed(*is))
      continue;
    for (const auto* each : {&was, &is})
      if (*each) {
        const auto& one = *(*each)->registered;
        outdated_.emplace(one.ip, one.port);
        note_moved(one);
        changed = true;
      }
  }
  if (changed)
    touched(now);
}

void service_core::load_synced(catalog_changes all, steady_time now) {
  std::set<std::string> gone;
  for (const auto& [key, one] : catalog_)
    if (one.is_synced)
      gone.insert(key);
  for (const auto& [key, one] : remote_)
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
  if (const auto was = remote_.extract(key))
    remote_hosts_.erase(locate(remote_hosts_, was.mapped()).index());
  if (!one)
    return;
  const auto shown = filled_in(one->registered);
  auto made = std::make_shared<const hosted_instance>(
      hosted_instance{shown, shown, one->id, nullptr, instance_source::remote});
  insert_into(remote_hosts_, made);
  remote_.emplace(key, std::move(made));
}

void service_core::add_remote(service_view& view) const {
  if (remote_.empty())
    return;
  view.remote = remote_hosts_;
  if (!std::exchange(view.kind_fixed, true))
    view.kind_is_open = true;
  const auto chosen = definition_.metadata.find(remote_use_key);
  view.uses_remote =
      chosen == definition_.metadata.end()
          ? rules_.remote
          : remote_use_named(chosen->second).value_or(rules_.remote);
}

/// Returns true if an instance has expired since the last call.
bool service_core::lapse_catalog(steady_time now) {
  lapsed_until_ = now;
  bool any = false;
  while (!lapses_.empty() && lapses_.begin()->first <= now) {
    const auto& one = *catalog_.at(lapses_.begin()->second).registered;
    outdated_.emplace(one.ip, one.port);
    lapses_.erase(lapses_.begin());
    any = true;
  }
  return any;
}

/// Brings the service's own hosts in `merged_` up to date.
void service_core::merge_own_hosts() {
  if (merged_.empty())
    merged_ = merged_own_ = hosts_;
  const auto outdate = [this](const hosted_ptr& one) {
    outdated_.emplace(one->registered->ip, one->registered->port);
  };
  hosts_.compare_with(merged_own_, stands_before,
                      [&](const hosted_ptr* was, const hosted_ptr* is) {
                        if (was && is && *was == *is)
                          return;
                        if (was) {
                          merged_.erase(locate(merged_, *was).index());
                          outdate(*was);
                        }
                        if (is) {
                          insert_into(merged_, *is);
                          outdate(*is);
                        }
                      });
  merged_own_ = hosts_;
}

void service_core::merge_endpoint(const endpoint& where) {
  const auto found = endpoints_.find(where);
  if (found == endpoints_.end())
    return;
  auto& [candidates, shown] = found->second;
  if (const auto was = std::exchange(shown, nullptr))
    merged_.erase(locate(merged_, was).index());
  if (candidates.empty()) {
    endpoints_.erase(found);
    return;
  }
  // Two entries would double an instance's traffic.
  if (!hosts_at(hosts_, where.first, where.second).empty())
    return;
  const auto& one = catalog_.at(candidates.begin()->second);
  auto made = std::make_shared<hosted_instance>(
      *host(one.registered, one.id, health::as_registered, nullptr));
  made->source = one.is_synced     ? instance_source::synced
                 : has_lapsed(one) ? instance_source::catalog_lapsed
                                   : instance_source::catalog;
  shown = std::move(made);
  insert_into(merged_, shown);
}

void service_core::add_catalog(service_view& view) {
  if (catalog_.empty()) {
    endpoints_.clear();
    outdated_.clear();
    merged_ = merged_own_ = {};
    return;
  }
  view.kind_is_open = !std::exchange(view.kind_fixed, true);
  merge_own_hosts();
  for (const auto& each : std::exchange(outdated_, {}))
    merge_endpoint(each);
  view.hosts = merged_;
}

} // namespace muster::naming
