#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <unordered_set>
#include <vector>

#include "actors/api/clients.hpp"
#include "actors/api/handle_cell.hpp"
#include "protocols/apis/xds/mapping/registry_view.hpp"
#include "protocols/apis/xds/server/codec.hpp"
#include "protocols/frontend/routing/route.hpp"

namespace muster::common {
class io_pool;
} // namespace muster::common

namespace muster::xds {

class session;

struct stream_settings {
  std::string server_id;
  std::size_t streams_max = 0;
  milliseconds ack_timeout{};
  std::uint16_t listener_port = 0;
};

/// The xDS client streams of one event loop, and what they share. Owned by the
/// hub and used on that loop's thread.
class event_loop : public std::enable_shared_from_this<event_loop> {
public:
  event_loop(const stream_settings& settings, std::size_t name_bytes);

  /// Has `session::run` called soon. Wake-ups merge.
  void wake(session& session);
  /// Shows the snapshot to all streams.
  void show(snapshot_ptr snapshot);
  /// Null until the first snapshot.
  view_ptr view_for(const scope_ptr& scope);
  const snapshot_ptr& snapshot() const noexcept { return snapshot_; }

  std::unordered_set<session*> sessions;
  name_pool names;
  response_encoder encoder;

private:
  void run_some();

  snapshot_ptr snapshot_;
  weak_pool<registry_view> views_;
  service_entry_cache service_entries_;
  std::deque<std::weak_ptr<session>> woken_;
  bool is_scheduled_ = false;
};

/// Distributes snapshots of xDS resources to the event loops. Shared by the
/// module, the feed and the streams; any thread. `pool` outlives its use.
class hub : public std::enable_shared_from_this<hub> {
public:
  hub(common::io_pool& pool, stream_settings settings);

  void publish(snapshot_ptr snapshot);
  /// Null until the first `publish`.
  snapshot_ptr latest() const { return latest_.load(); }
  /// Ends all streams, so that their clients move to another node.
  void stop();
  bool is_stopped() const noexcept { return is_stopped_; }

  /// The loop of the calling thread, which must be one of the pool's.
  event_loop& here() const;
  std::size_t loop_count() const noexcept { return loops_.size(); }
  void on_loop(std::size_t index, std::function<void(event_loop&)> call) const;

  const stream_settings settings;

  /// Whether a client has ever asked for Istio's resources.
  std::atomic<bool> serves_istio{false};
  std::function<void()> wake_feed; ///< set before the first stream opens

  // For the metrics.
  using counter = std::atomic<std::uint64_t>;
  std::atomic<std::size_t> streams{0};
  std::array<counter, resource_type_count> responses{}, nacks{};
  counter streams_over_limit{0}, ack_timeouts{0}, streams_without_majority{0};

private:
  common::io_pool& pool_;
  std::vector<std::shared_ptr<event_loop>> loops_;
  api::handle_cell<snapshot_ptr> latest_;
  std::atomic<bool> is_stopped_{false};
};

/// What the handlers get from the module.
struct api_context final : common::product_dependencies {
  std::shared_ptr<hub> streams;
};

} // namespace muster::xds
