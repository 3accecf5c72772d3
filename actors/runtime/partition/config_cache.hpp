#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "actors/api/config_index.hpp"
#include "actors/api/messages.hpp"
#include "actors/core/cluster/feed_position.hpp"
#include "actors/core/watch/change_feed.hpp"
#include "actors/runtime/base/accept.hpp"

namespace muster::runtime {

/// Caches configs read from other nodes, for a partition without a local
/// replica, and merges concurrent misses. The partition's proxy owns it. The
/// feed is the partition's change stream; a floor is a minimum log index.
///
/// Invariants:
/// - At most one remote read per key is in flight.
/// - A reader gets nothing older than the view's floor at its arrival.
/// - A copy is evicted before the feed position passes a change of its key, and
///   a result that such a change has overtaken is not cached.
class config_cache {
public:
  struct reader {
    api::load_config request;
    owed_reply to;
    steady_time arrived;
    steady_time deadline;
    log_index floor;
  };
  /// Starts a remote read, which must end with `fetched`, `failed` or `cancel`.
  /// The result must be at least as new as the view's floor.
  using fetch_function = std::function<void(const reader& first)>;

  config_cache(api::config_index& index, const cluster::partition_view& view,
               fetch_function fetch)
      : index_(index), view_(view), fetch_(std::move(fetch)) {}
  config_cache(const config_cache&) = delete;
  config_cache& operator=(const config_cache&) = delete;
  ~config_cache() { reset(); }

  void load(reader waiter);

  /// The view must have admitted `read_at`.
  void fetched(const config_key& key, log_index read_at,
               const config_snapshot_ptr& snapshot);
  /// Readers with time left get another remote read.
  void failed(const config_key& key, const error& why, steady_time now);
  /// Returns the key's readers, so that the local tables can serve them.
  std::vector<reader> cancel(const config_key& key);

  /// The feed, asked after `asked`, has reported all changes up to `upto`. No
  /// `asked` means that it began at `upto`. Call it before notifying watchers.
  void follow(std::optional<log_index> asked, log_index upto,
              const std::vector<watch::fed_change>& changes);
  /// Drops all copies. Nothing is cached until the next `follow`.
  void reset();
  /// Readers that have waited too long for the feed read remotely instead.
  void tick(steady_time now);

  std::size_t readers() const noexcept { return readers_; }
  bool awaits_feed() const noexcept { return !awaiting_feed_.empty(); }

private:
  struct remote_read {
    /// The run of the feed in which it began; null if there was none.
    std::shared_ptr<const cluster::feed_position> run;
    /// An older result may lack a change that the feed has already reported.
    log_index cacheable_from;
    std::vector<reader> readers;
  };

  void route(reader waiter);
  void read_remotely(reader waiter);
  bool accepts(const reader& waiter, log_index current_upto) const;
  void respond(const reader& waiter, const config_snapshot_ptr& snapshot);

  api::config_index& index_;
  const cluster::partition_view& view_;
  const fetch_function fetch_;
  std::shared_ptr<cluster::feed_position> position_;
  bool has_copies_ = false;
  std::map<config_key, remote_read> in_flight_;
  /// Their copies are cached, but the feed has not reached their floor yet.
  std::vector<reader> awaiting_feed_;
  std::size_t readers_ = 0;
};

} // namespace muster::runtime
