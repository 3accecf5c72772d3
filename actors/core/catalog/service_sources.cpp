#include "actors/core/catalog/service_sources.hpp"

#include <algorithm>
#include <tuple>

#include "actors/core/catalog/mapping.hpp"
#include "actors/core/catalog/names.hpp"
#include "actors/core/naming/publication.hpp"

namespace muster::catalog {

namespace {
namespace sources {

auto order_of(const instance& one) {
  return std::tuple(ip_of(one), one.what->port(),
                    std::string_view(one.on->name),
                    std::string_view(one.what->id()));
}

/// If two clients register the same instance, the healthy one wins, and then
/// the newest connection. IDs of connections, which order the hosts, start with
/// their time.
bool replaces(const naming::hosted_instance& later,
              const naming::instance& earlier) {
  return later.shown->healthy != earlier.healthy
             ? later.shown->healthy
             : !naming::lives_by_beats(later.client_id);
}

const service_key& key_of(const naming::service_view_ptr& view) {
  return view->key;
}

} // namespace sources
} // namespace

service_ptr overridden_instance::record() const {
  const auto& is = *by->shown;
  const auto& was = *by->registered;
  if ((!is.enabled && was.enabled) || !(is.weight > 0))
    return nullptr;
  auto out = std::make_shared<pb::HostedServiceRecord>(*stored->what);
  if (is.weight != was.weight)
    out->set_weight_passing(weight_in_catalog(is));
  for (const auto& [name, value] : is.metadata)
    if (const auto old = was.metadata.find(name);
        old == was.metadata.end() || old->second != value)
      (*out->mutable_meta())[std::string(name)] = value;
  return out;
}

void service_sources::set_view(const service_key& key,
                               naming::service_view_ptr view) {
  const auto at = std::ranges::lower_bound(views_, key, {}, sources::key_of);
  const bool is_known = at != views_.end() && (*at)->key == key;
  if (view && is_known)
    *at = std::move(view);
  else if (view)
    views_.insert(at, std::move(view));
  else if (is_known)
    views_.erase(at);
}

void service_sources::set_stored(std::shared_ptr<const service> stored) {
  const auto position_of = [this](const instance& one) {
    const auto wanted = sources::order_of(one);
    return stored_by_endpoint_
        .partition_point([&](const instance& each) {
          return sources::order_of(each) < wanted;
        })
        .index();
  };
  visit_changed(stored_.get(), stored.get(),
                [&](const instance* was, const instance* is) {
                  if (was != nullptr)
                    stored_by_endpoint_.erase(position_of(*was));
                  if (is != nullptr)
                    stored_by_endpoint_.insert(position_of(*is), *is);
                });
  stored_ = std::move(stored);
}

service_sources service_sources::without_views() const {
  auto out = *this;
  out.views_.clear();
  return out;
}

const instance* service_sources::stored_at(const endpoint& where) const {
  const auto place_of = [](const instance& one) {
    return std::pair(ip_of(one), one.what->port());
  };
  const std::pair<std::string_view, std::uint32_t> wanted = where;
  const auto first = stored_by_endpoint_.partition_point(
      [&](const instance& one) { return place_of(one) < wanted; });
  return first != stored_by_endpoint_.end() && place_of(*first) == wanted
             ? &*first
             : nullptr;
}

std::vector<listed_instance>
service_sources::listed_at(const endpoint& where) const {
  std::vector<listed_instance> out;
  if (stored_at(where) != nullptr)
    return out;
  for (const auto& view : views_)
    for (const auto& each :
         naming::hosts_at(view->hosts, where.first, where.second)) {
      if (!is_for_catalog(*each))
        continue;
      auto spelled = name_in_catalog(view->key.view());
      auto id = id_in_catalog(spelled, *each->shown);
      const auto at =
          std::ranges::lower_bound(out, id, {}, &listed_instance::id);
      if (at == out.end() || at->id != id)
        out.insert(at, {std::move(spelled), std::move(id), each->shown});
      else if (sources::replaces(*each, *at->from))
        at->from = each->shown;
    }
  return out;
}

std::optional<overridden_instance>
service_sources::override_at(const endpoint& where) const {
  std::optional<overridden_instance> out;
  if (const auto* const stored = stored_at(where))
    for (const auto& view : views_)
      for (const auto& each :
           naming::hosts_at(view->hosts, where.first, where.second))
        if (is_overridden(*each))
          out = overridden_instance{stored, each};
  return out;
}

const naming::service_view*
service_sources::find_view(const service_key& key) const {
  const auto at = std::ranges::lower_bound(views_, key, {}, sources::key_of);
  return at != views_.end() && (*at)->key == key ? at->get() : nullptr;
}

void service_sources::add_changed_endpoints(const service_sources& earlier,
                                            std::set<endpoint>& to) const {
  visit_changed(earlier.stored_.get(), stored_.get(),
                [&to](const instance* was, const instance* is) {
                  for (const auto* one : {was, is})
                    if (one != nullptr)
                      to.insert(endpoint_of(*one));
                });
  const auto add = [&to](const naming::hosted_instance& one) {
    to.emplace(one.shown->ip.view(), one.shown->port);
  };
  for (const auto& view : views_)
    visit_changed_hosts(earlier.find_view(view->key), view.get(), add);
  for (const auto& view : earlier.views_)
    if (find_view(view->key) == nullptr)
      visit_changed_hosts(view.get(), nullptr, add);
}

endpoint endpoint_of(const instance& instance) {
  return {std::string(ip_of(instance)), instance.what->port()};
}

bool is_overridden(const naming::hosted_instance& instance) {
  return instance.is_from_catalog() && instance.shown != instance.registered;
}

void visit_changed_hosts(
    const naming::service_view* before, const naming::service_view* after,
    const std::function<void(const naming::hosted_instance&)>& visit) {
  const naming::host_list none;
  (after != nullptr ? after->hosts : none)
      .compare_with(
          before != nullptr ? before->hosts : none, naming::stands_before,
          [&](const naming::hosted_ptr* was, const naming::hosted_ptr* is) {
            if (was != nullptr && is != nullptr && *was == *is)
              return;
            for (const auto* each : {was, is})
              if (each != nullptr)
                visit(**each);
          });
}

} // namespace muster::catalog
