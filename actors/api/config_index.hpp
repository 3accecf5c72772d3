#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>

#include "actors/core/base/ids.hpp"
#include "actors/core/model/snapshot.hpp"

namespace muster::cluster {
class feed_position;
} // namespace muster::cluster

/// Where front-ends read configs without asking an actor.
namespace muster::api {

/// A bounded, sharded map from config key to its current snapshot.
///
/// One writer per key: the state worker of the key's partition, which publishes
/// what it has just applied or loaded; so a reader never sees an older snapshot
/// after a newer one. Without a local replica, the partition's proxy publishes
/// copies instead, which are found only while their feed position is current.
/// Any thread reads. A key that is not here says nothing about the config: ask
/// `load_config`. A null snapshot says "no such config".
/// Bound: bytes of all kept snapshots; the least recently used of a shard go
/// first. Lives as long as the node.
class config_index {
public:
  explicit config_index(std::size_t bytes_max);
  ~config_index();
  config_index(const config_index&) = delete;

  /// The snapshot (maybe null = known to be absent), or nullopt = not here.
  std::optional<config_snapshot_ptr> find(const key_view& key) const;

  /// Sets the key's snapshot; null = known to be absent.
  void publish(const config_key& key, config_snapshot_ptr snapshot);

  /// A snapshot that was read on another node, at that index of its log.
  struct copy {
    config_snapshot_ptr snapshot;
    log_index read_at;
  };
  void publish_copy(const config_key& key, copy what,
                    std::shared_ptr<const cluster::feed_position> position);
  /// Returns the copy with that position, even if the position is not current.
  std::optional<copy> find_copy(const key_view& key,
                                const cluster::feed_position& position) const;
  /// Drops the key's copy, unless it already has the change at that index.
  void evict_copy(const key_view& key, log_index changed_at);
  void drop_copies(const cluster::feed_position& position);

  /// Drops everything (a state worker was restarted).
  void clear();
  /// Drops the keys that `is_gone` names (a snapshot took a partition's place).
  void drop(const std::function<bool(const config_key&)>& is_gone);

  std::size_t bytes() const noexcept;
  std::size_t size() const noexcept;

private:
  struct shard;
  static constexpr std::size_t shard_count = 64;
  shard& shard_of(const key_view& key) const;

  std::unique_ptr<std::array<shard, shard_count>> shards_;
  std::size_t shard_bytes_max_;
};

} // namespace muster::api
