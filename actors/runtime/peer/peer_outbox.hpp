#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/ids.hpp"
#include "muster/peer.pb.h"

namespace muster::runtime {

/// The flow-controlled send queue for one cluster member. Raft and client calls
/// have separate windows of unread bytes, so that clients can neither displace
/// Raft's messages nor put much in front of them. No I/O; the peer sender owns
/// one per connection.
class peer_outbox {
public:
  struct limits {
    /// Raft's window. Distro may use half as much, small calls and responses a
    /// quarter, and large ones a sixteenth.
    std::size_t unread_bytes = std::size_t{64} << 20U;
    std::size_t small_bytes = std::size_t{8} << 10U;
    /// Calls and responses beyond their window wait in a queue of this size.
    std::size_t queued_bytes = std::size_t{64} << 20U;
    /// Shorter than the timeout of a remote read, so that the link does not
    /// carry responses whose callers have given up.
    milliseconds queued_for{1'000};
  };

  struct batch {
    std::string bytes; ///< a pb::RaftTraffic; empty if there is nothing to send
    bool has_dropped_raft = false;
    /// The IDs of this node's calls that were not sent and never will be.
    std::vector<std::uint64_t> refused_calls;
    /// How many responses were replaced by a failure.
    std::size_t refused_responses = 0;
  };

  peer_outbox() = default;
  explicit peer_outbox(const limits& with) : limits_(with) {}

  pb::RaftMessage& add_raft() { return *due_.add_messages(); }
  void add(const pb::TablesSum& sum) { *due_.add_sums() = sum; }
  /// The report replaces one that is still waiting.
  pb::FitnessReport& add_report() {
    due_.clear_fitness();
    return *due_.mutable_fitness();
  }
  bool has_report() const { return due_.has_fitness(); }
  /// Returns null if distro's window is full. Distro repairs the loss itself.
  pb::DistroTraffic* add_distro(std::size_t bytes);
  /// Adds traffic that is on its way through a relay. It shares distro's
  /// window, and the result is false if that is full.
  bool add_relayed(node_id to, std::string traffic);
  /// Writes are sent in the order in which they were added.
  void add(pb::PeerCall call, steady_time now);
  void add(std::shared_ptr<const pb::PeerAnswer> response, steady_time now);

  batch take(node_id self, steady_time now);
  /// The member has read this many more bytes.
  void received(std::uint64_t bytes);
  bool has_queued() const noexcept { return !queue_.empty(); }

private:
  struct item {
    std::variant<pb::PeerCall, std::shared_ptr<const pb::PeerAnswer>> what;
    std::size_t bytes = 0;
    steady_time added;
    bool is_write = false;
  };
  /// Batches that were sent and not yet reported as read.
  struct unread_part {
    std::uint64_t bytes = 0;
    std::uint64_t of_raft = 0;
    std::uint64_t of_clients = 0;
  };

  void offer(item outgoing);
  bool fits(const item& outgoing) const;
  void send(item outgoing);
  void refuse(const item& outgoing);
  void drain(steady_time now);
  bool drop_raft(std::size_t raft_bytes);
  void count_unread(const unread_part& sent);

  limits limits_;
  pb::RaftTraffic due_;
  std::size_t due_of_clients_ = 0;
  std::size_t due_of_distro_ = 0;
  batch next_;

  std::deque<item> queue_;
  std::size_t queued_bytes_ = 0;
  std::size_t queued_writes_ = 0;

  std::deque<unread_part> unread_parts_;
  unread_part unread_;
  std::uint64_t read_of_first_part_ = 0;
};

} // namespace muster::runtime
