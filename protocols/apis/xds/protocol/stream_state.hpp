#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "protocols/apis/xds/protocol/subscription.hpp"

namespace muster::xds {

/// The xDS protocol of one stream, without I/O. The stream owns it and uses it
/// on one thread.
///
/// It moves the client from one view to the next in three steps, so that no
/// route ever names a cluster that the client cannot use:
///
/// 1. New and changed clusters, with their endpoints.
/// 2. Listeners and routes, once the client has acknowledged the clusters.
///    gRPC asks for a cluster only when a route names it, so it first gets a
///    `route_preview`.
/// 3. Removal of the old clusters, once it has acknowledged the routes. A
///    client that names its clusters must also have unsubscribed from them.
///
/// Endpoint changes do not wait for these steps.
class stream_state {
public:
  /// How long step 2 waits for a client to follow a preview.
  static constexpr milliseconds subscribe_timeout{5'000};
  /// How long step 3 waits for a client to unsubscribe. A long call, or a route
  /// to a service that was deleted, can keep it subscribed.
  static constexpr milliseconds unsubscribe_timeout{5'000};
  /// How long a client that has not asked for listeners may still be starting.
  static constexpr milliseconds start_timeout{20'000};
  /// How often rejected listeners are sent again. Their port may be free now.
  static constexpr milliseconds listener_retry_interval{5'000};

  /// `names` must outlive it. A larger difference than `response_bytes_max` is
  /// sent in several responses, if the mode and the type allow that.
  stream_state(stream_mode mode, name_pool& names,
               std::size_t response_bytes_max);

  /// An error ends the stream.
  result<reply_kind> on_request(const request& from, steady_time now);

  /// Sets the view that the client should reach.
  void set_view(view_ptr latest);
  /// The same, but nothing is served from earlier views any more. This is for a
  /// caller whose permissions have changed.
  void replace_view(const view_ptr& latest);

  /// Sends the responses that are due. Call it after requests and new views. An
  /// error ends the stream.
  result<void> advance(steady_time now, const response_sink& send);

  /// When the oldest unacknowledged response was sent, if there is one.
  std::optional<steady_time> waiting_since() const;
  const subscription& of(resource_type type) const {
    return subscriptions_[static_cast<std::size_t>(type)];
  }

private:
  bool take_step(steady_time now, const response_sink& send);
  bool has_followed_previews(bool are_clusters_sent, steady_time now,
                             const response_sink& send);
  void begin_steps();
  bool still_uses_old_clusters(steady_time now);
  bool would_stall_start(steady_time now) const;

  name_pool& names_;
  const std::size_t response_bytes_max_;
  std::array<subscription, resource_type_count> subscriptions_;
  std::uint64_t last_nonce_ = 0;

  view_ptr settled_; ///< the client has acknowledged its routes
  view_ptr target_;  ///< the client is being moved to this one
  view_ptr latest_;  ///< all three are null until there is a view
  /// The client can use the clusters of `target_`.
  bool has_target_clusters_ = true;
  /// It has also subscribed to those that the routes of `target_` add.
  bool may_switch_routes_ = true;
  /// The clusters take several responses. Envoy asks for its listeners after
  /// the first one, and must wait for the others.
  bool are_clusters_partial_ = false;
  std::optional<steady_time> clusters_requested_at_;
  /// When step 2 began to wait for the client to subscribe.
  std::optional<steady_time> previews_since_;
  /// When step 3 began to wait for the client to unsubscribe.
  std::optional<steady_time> old_clusters_since_;
};

} // namespace muster::xds
