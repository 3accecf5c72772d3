#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>

#include "muster/apollo_clients.pb.h"
#include "protocols/base/limits/keyed_table.hpp"
#include "protocols/base/limits/limits.hpp"

namespace muster::apollo {

/// Buffers visits (records of clients' config fetches) until they are written.
/// It is thread-safe.
class client_fetch_log {
public:
  using visit = pb::apollo::clients::Visit;
  using batch = pb::apollo::clients::Change::Visits;

  static constexpr std::size_t waiting_max = 20'000;
  static constexpr std::size_t recent_max = 200'000;

  /// Skips a visit with no new information. `had_other_release` means that the
  /// client sent another release's key, which it may have received from another
  /// node.
  void add(visit target, bool had_other_release);
  /// Takes as many visits as fit into one command.
  batch take();
  /// Requeues visits that may not have been written.
  void give_back(const batch& taken);

  std::size_t waiting() const { return places_.in_use(); }
  std::atomic<std::uint64_t> dropped{0};

private:
  struct recent_fetch {
    std::uint64_t release = 0, time_ms = 0;
  };

  /// Keeps the later of two visits with the same key. Returns false if the
  /// buffer is full.
  bool enqueue(std::uint64_t key, visit target, bool is_retry);

  common::permits places_{waiting_max};
  /// The keys are hashes of client and namespace. One shard, so that the oldest
  /// visits are written first.
  common::keyed_table<std::uint64_t, visit> waiting_{common::no_eviction, 1};
  /// An eviction costs only one redundant write.
  common::keyed_table<std::uint64_t, recent_fetch> recent_{recent_max};
};

} // namespace muster::apollo
