#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "actors/core/base/atomic_ptr.hpp"
#include "muster/catalog.pb.h"

namespace muster::consul::checks {

/// Passes TTL check heartbeats that seem to change nothing to the health check
/// runner, which starts after the ports have opened. Thread-safe.
class heartbeat_channel {
public:
  /// One character for each heartbeat. Missing ones are not confirmed.
  using verdicts = std::string;
  static constexpr char confirmed = '1';
  /// The heartbeat has to be written to the log.
  static constexpr char unconfirmed = '0';

  struct request {
    /// Each change is a `check_update` with the client's status and output.
    pb::CatalogBatch heartbeats;
    bool is_from_member = false;
    std::function<void(verdicts)> done; ///< called once, on any thread
  };
  using receiver = std::function<void(request)>;

  /// How many of the first requests form the next batch. A batch goes to
  /// another member outside the limits of the peer outbox, so it must stay
  /// small enough not to delay Raft's messages.
  static std::size_t batch_length(const std::deque<request>& waiting) {
    constexpr std::size_t requests_max = 256;
    constexpr std::size_t bytes_max = std::size_t{256} << 10U;
    std::size_t count = 0;
    for (std::size_t bytes = 0;
         count < waiting.size() && count < requests_max && bytes < bytes_max;)
      bytes += waiting[count++].heartbeats.ByteSizeLong();
    return count;
  }

  void open(receiver to) {
    receiver_ = std::make_shared<const receiver>(std::move(to));
  }
  void close() { receiver_ = nullptr; }

  void submit(request heartbeat) const {
    if (const auto to = receiver_.load())
      (*to)(std::move(heartbeat));
    else
      heartbeat.done({});
  }

  /// Heartbeats of this node's clients that were confirmed.
  std::atomic<std::uint64_t> confirmed_count{0};

private:
  atomic_ptr<std::shared_ptr<const receiver>> receiver_;
};

} // namespace muster::consul::checks
