#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "actors/core/base/atomic_ptr.hpp"
#include "actors/core/base/ids.hpp"

/// Counters and gauges that the node's actors update for its metrics.
namespace muster::runtime {

/// A metric that one actor writes and any thread reads, with relaxed ordering.
class figure {
public:
  void add(std::uint64_t n = 1) noexcept {
    value_.store(get() + n, std::memory_order_relaxed);
  }
  void set(std::uint64_t n) noexcept {
    value_.store(n, std::memory_order_relaxed);
  }
  std::uint64_t get() const noexcept {
    return value_.load(std::memory_order_relaxed);
  }

private:
  std::atomic<std::uint64_t> value_{0};
};

/// The metrics of a partition's local Raft replica, as of its last tick.
struct partition_figures {
  figure held; ///< 1 once there is one
  figure leads;
  figure term;
  figure commit;
  figure applied;
  /// When it lost its leader, in ms of steady time; 0 if it has one.
  figure leaderless_since;
  figure rebuilding;          ///< 1 while the replica is being rebuilt
  figure leader;              ///< its id; 0: none is known
  figure leader_heard;        ///< steady time in ms
  figure remote_config_reads; ///< by the partition's proxy
  /// The replica and the proxy both count, and overlap while a partition moves.
  std::atomic<std::uint64_t> refused_writes{0};
  atomic_ptr<std::shared_ptr<const std::vector<node_id>>> voters;
};

/// Lives as long as the node; counts go on when an actor is replaced.
struct node_figures {
  explicit node_figures(std::size_t partition_count)
      : partitions(partition_count) {}

  figure log_syncs;
  figure log_entries;
  /// Of the peer sender: batches for other nodes, and their bytes. `dropped`
  /// counts batches that lost Raft messages for lack of room, and `refused` the
  /// calls and responses of clients that found none.
  figure peer_messages_sent;
  figure peer_bytes_sent;
  figure peer_messages_dropped;
  figure peer_calls_refused;
  figure peer_messages_received;
  figure peer_bytes_received;
  figure snapshot_bytes_sent;
  figure snapshot_bytes_received;
  figure stores_stopped; ///< 1 while nothing can be written here
  figure publications;   ///< of ephemeral clients, as distro knows them
  figure recalled;       ///< of those, read from disk at the start
  figure journal_failures;
  /// Completed replica checksum comparisons in partitions that this node leads;
  /// members that differed or did not respond; comparisons without a majority.
  figure tables_compared;
  figure tables_differing;
  figure tables_unanswered;
  figure tables_undecided;
  /// The bytes that this node checksummed for them, and how long that took.
  figure tables_compared_bytes;
  figure tables_compared_ms;
  std::vector<partition_figures> partitions; ///< by number, 0…P
};

} // namespace muster::runtime
