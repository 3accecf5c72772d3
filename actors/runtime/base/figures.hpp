#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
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

/// Counts durations by size. One actor writes it, and any thread reads it.
struct duration_histogram {
  /// The upper limits of the buckets. A further bucket has the rest.
  static constexpr std::array limits_seconds{0.0005, 0.001, 0.002, 0.005, 0.01,
                                             0.02,   0.05,  0.1,   0.2,   0.5,
                                             1.0,    2.0,   5.0,   10.0};
  std::array<figure, limits_seconds.size() + 1> buckets;
  figure sum_microseconds;

  void add(std::chrono::microseconds duration) noexcept {
    const auto bucket = std::ranges::lower_bound(
        limits_seconds, std::chrono::duration<double>(duration).count());
    buckets[static_cast<std::size_t>(bucket - limits_seconds.begin())].add();
    sum_microseconds.add(static_cast<std::uint64_t>(duration.count()));
  }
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
  figure rebuilding;   ///< 1 while the replica is being rebuilt
  figure leader;       ///< its id; 0: none is known
  figure leader_heard; ///< steady time in ms
  /// See `fitness::apply_lag`; in ms of steady time. The first is 0 while the
  /// replica has applied all commits that it knows of.
  figure behind_since;
  figure current_at;
  figure mailbox;
  figure remote_config_reads; ///< by the partition's proxy
  /// The replica and the proxy both count, and overlap while a partition moves.
  std::atomic<std::uint64_t> refused_writes{0};
  atomic_ptr<std::shared_ptr<const std::vector<node_id>>> voters;
};

/// Lives as long as the node; counts go on when an actor is replaced.
struct node_figures {
  explicit node_figures(std::size_t partition_count,
                        std::size_t worker_count = 0)
      : worker_mailboxes(worker_count), partitions(partition_count) {}

  figure log_syncs;
  figure log_entries;
  duration_histogram log_sync_durations;
  /// When the oldest unsynced write was queued, in ms of steady time; else 0.
  figure unsynced_since;
  /// The number of waiting messages, as each actor has last sampled it.
  figure log_writer_mailbox;
  figure peer_sender_mailbox;
  figure peer_receiver_mailbox;
  figure distro_mailbox;
  std::vector<figure> worker_mailboxes;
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
