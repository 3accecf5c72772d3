#include "protocols/apis/xds/protocol/stream_state.hpp"

#include <algorithm>
#include <utility>

namespace muster::xds {

stream_state::stream_state(stream_mode mode, name_pool& names,
                           std::size_t response_bytes_max)
    : names_(names), response_bytes_max_(response_bytes_max),
      subscriptions_{{{resource_type::cluster, mode},
                      {resource_type::endpoints, mode},
                      {resource_type::listener, mode},
                      {resource_type::routes, mode},
                      {resource_type::service_entry, mode}}} {}

result<reply_kind> stream_state::on_request(const request& from,
                                            steady_time now) {
  return subscriptions_[static_cast<std::size_t>(from.type)].on_request(
      from, names_, now);
}

void stream_state::set_view(view_ptr latest) {
  if (latest_)
    latest_ = std::move(latest);
  else
    replace_view(latest);
}

void stream_state::replace_view(const view_ptr& latest) {
  settled_ = target_ = latest_ = latest;
  subscriptions_[std::to_underlying(resource_type::routes)].end_previews();
  begin_steps();
}

void stream_state::begin_steps() {
  has_target_clusters_ = may_switch_routes_ = settled_ == target_;
  previews_since_.reset();
  old_clusters_since_.reset();
}

result<void> stream_state::advance(steady_time now, const response_sink& send) {
  for (auto& each : subscriptions_)
    MUSTER_TRY(each.apply_edits(names_));
  if (!latest_)
    return {};
  if (!clusters_requested_at_ && of(resource_type::cluster).is_active())
    clusters_requested_at_ = now;
  subscriptions_[std::to_underlying(resource_type::listener)]
      .repeat_if_rejected(now - listener_retry_interval);
  while (take_step(now, send)) {
    settled_ = std::exchange(target_, latest_);
    begin_steps();
  }
  return {};
}

/// Returns true if the client has reached `target_` and has further to go.
bool stream_state::take_step(steady_time now, const response_sink& send) {
  auto& [clusters, endpoints, listeners, routes, entries] = subscriptions_;
  const auto sync = [&](subscription& one, const view_layers& wanted,
                        subscription* dependent = nullptr) {
    one.sync({wanted, *latest_, response_bytes_max_, last_nonce_, now, send,
              dependent});
  };
  // Waiting until no endpoints are in flight could take forever. It is enough
  // that those of the new clusters are ahead of the routes on the stream.
  const bool can_send_endpoints = !endpoints.waiting_since();
  sync(clusters, {target_, settled_}, &endpoints);
  sync(endpoints, {latest_, target_, settled_});
  sync(entries, {latest_});
  are_clusters_partial_ = are_clusters_partial_ || clusters.has_backlog();
  const bool are_clusters_sent = !clusters.waiting_since() && can_send_endpoints
                                 && !endpoints.has_backlog();
  if (are_clusters_sent) {
    has_target_clusters_ = true;
    are_clusters_partial_ = false;
  }
  if (are_clusters_partial_)
    return false;
  if (has_target_clusters_ && !may_switch_routes_
      && has_followed_previews(are_clusters_sent, now, send)) {
    may_switch_routes_ = true;
    routes.end_previews();
  }
  const auto routing = may_switch_routes_ ? view_layers{target_}
                                          : view_layers{settled_, target_};
  sync(listeners, routing);
  sync(routes, routing);
  return may_switch_routes_ && !listeners.waiting_since()
         && !routes.waiting_since()
         && (settled_ != latest_ || target_ != latest_)
         && !still_uses_old_clusters(now) && !would_stall_start(now);
}

/// Envoy never finishes starting, or crashes, if a cluster that it initializes
/// changes from EDS to DNS. It asks for listeners once its clusters are ready.
bool stream_state::would_stall_start(steady_time now) const {
  return of(resource_type::cluster).is_wildcard()
         && !of(resource_type::listener).is_active() && target_ != latest_
         && now - clusters_requested_at_.value_or(now) < start_timeout
         && latest_->changes_since(*target_, resource_type::cluster)
                .switches_to_dns;
}

/// gRPC for Go routes calls by new routes before its balancer has their
/// clusters, and fails those calls. A preview gives it the clusters first.
bool stream_state::has_followed_previews(bool are_clusters_sent,
                                         steady_time now,
                                         const response_sink& send) {
  auto& [clusters, endpoints, listeners, routes, entries] = subscriptions_;
  if (!clusters.is_active() || clusters.is_wildcard())
    return true;
  std::vector<resource> previews;
  bool is_subscribed = true;
  for (const auto name : routes.sent_names_changed(settled_, target_, *latest_))
    if (const auto preview = target_->preview_routes(*settled_, name)) {
      previews.push_back({name, preview->body});
      for (const auto& one : preview->clusters)
        is_subscribed = is_subscribed && clusters.includes(one);
      for (const auto& one : preview->endpoints)
        is_subscribed = is_subscribed && endpoints.includes(one);
    }
  if (previews.empty())
    return true;
  routes.send_previews(
      std::move(previews),
      {{}, *latest_, response_bytes_max_, last_nonce_, now, send, nullptr});
  if (!previews_since_)
    previews_since_ = now;
  return (is_subscribed && are_clusters_sent && !routes.waiting_since())
         || now - *previews_since_ >= subscribe_timeout;
}

/// gRPC acknowledges routes before it has their clusters, and keeps using the
/// old routes until it has them.
bool stream_state::still_uses_old_clusters(steady_time now) {
  if (!of(resource_type::routes).is_active()
      || !of(resource_type::cluster).names_removed(settled_, target_, *latest_))
    return false;
  if (!old_clusters_since_)
    old_clusters_since_ = now;
  return now - *old_clusters_since_ < unsubscribe_timeout;
}

std::optional<steady_time> stream_state::waiting_since() const {
  std::optional<steady_time> oldest;
  for (const auto& each : subscriptions_)
    if (const auto since = each.waiting_since())
      oldest = std::min(oldest.value_or(*since), *since);
  return oldest;
}

} // namespace muster::xds
