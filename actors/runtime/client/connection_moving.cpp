#include "actors/runtime/client/connection.hpp"

#include <caf/send.hpp>

#include "actors/runtime/naming/distro.hpp"

/// A client that was asked to move connects to another node first, then ends
/// its stream, and publishes there at last. One whose node stops, or stood
/// still, is at another one before that can be known here. So that nobody sees
/// its instances go and come, this connection outlives its stream until they
/// are published elsewhere; or until the node ends, whose next process shows
/// them.
namespace muster::runtime {

namespace {

bool same_place(const naming::hosted_instance& a,
                const naming::hosted_instance& b) {
  return a.registered->ip == b.registered->ip
         && a.registered->port == b.registered->port
         && a.registered->cluster == b.registered->cluster;
}

/// What stands at the same place, but was there before `kept`, is of an owner
/// that is gone, and will go as well.
bool is_later(const naming::hosted_instance& other,
              const naming::hosted_instance& kept) {
  return !other.from || !kept.from || *kept.from < *other.from;
}

/// Whether `client` has instances there, and others published all of them anew.
bool is_doubled(const naming::service_view& view, std::string_view client) {
  const auto& hosts = view.hosts;
  const auto anew = [&](std::size_t i) {
    const auto& kept = *hosts[i];
    // Sorted by place: others of the same place are neighbours.
    for (auto k = i; k > 0 && same_place(kept, *hosts[k - 1]); --k)
      if (is_later(*hosts[k - 1], kept))
        return true;
    for (auto k = i + 1; k < hosts.size() && same_place(kept, *hosts[k]); ++k)
      if (is_later(*hosts[k], kept))
        return true;
    return false;
  };
  bool any = false;
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    if (hosts[i]->client_id != client)
      continue;
    any = true;
    if (!anew(i))
      return false;
  }
  return any;
}

} // namespace

bool connection::may_be_elsewhere() const {
  return now() < moving_until_ || node_.draining
         || (node_.drives_clients_away && node_.drives_clients_away())
         || (node_.distro && node_.serving.stalled_recently());
}

bool connection::outlive_stream() {
  if (outlived_)
    return true;
  // No other node can take over, so the instances stay until this one ends.
  if (node_.draining && !node_.distro) {
    outlived_ = true;
    ++tick_generation_;
    return true;
  }
  std::vector<service_key> kept;
  services_.each([&kept](const service_key& key, service_use& use) {
    use.subscribed = nullptr;
    if (use.instances.empty())
      return;
    use.subscribed = std::make_unique<subscription>();
    kept.push_back(key);
  });
  if (!may_be_elsewhere() || kept.empty())
    return false;
  outlived_ = true;
  self_->delayed_send(self_, moved_kept, connection_tick{++tick_generation_});
  for (const auto& key : kept)
    services_.with(
        key,
        [this](const api::service_actor& actor) {
          self_
              ->request(actor, rules_.request_timeout, api::watch_service{me()})
              .then(
                  [this](const naming::service_view_ptr& view) {
                    seen_elsewhere(*view);
                  },
                  [](const caf::error&) {});
        },
        // Then the time that was set ends this.
        [](const error&) {});
  return true;
}

/// Without a majority, this node cannot see where the client has gone.
void connection::stop_outliving() {
  constexpr milliseconds check_interval{1'000};
  if (node_.distro != nullptr && node_.distro->holds_expiry)
    self_->delayed_send(self_, check_interval,
                        connection_tick{++tick_generation_});
  else
    self_->quit();
}

void connection::seen_elsewhere(const naming::service_view& view) {
  auto* const use = services_.find_use(view.key);
  if (use == nullptr || use->instances.empty() || !is_doubled(view, id_))
    return;
  use->instances = {};
  use->subscribed = nullptr;
  services_.with(
      view.key,
      [this](const api::service_actor& actor) {
        caf::anon_send(actor, api::retract_instances{{}, id_});
        caf::anon_send(actor, api::unwatch_service{me()});
      },
      [](const error&) {});
  services_.tidy(view.key);
  if (!services_.any_use(
          [](const service_use& each) { return !each.instances.empty(); }))
    self_->quit();
}

} // namespace muster::runtime
