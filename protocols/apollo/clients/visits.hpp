#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <unordered_map>

#include "muster/apollo_clients.pb.h"

namespace muster::apollo {

/// Buffers this node's client visits until they are written. It is thread-safe.
class visit_log {
public:
  using visit = pb::apollo::clients::Visit;
  using batch = pb::apollo::clients::Change::Visits;

  static constexpr std::size_t waiting_max = 20'000;
  static constexpr std::size_t recent_max = 200'000;

  /// Skips a visit with no new information. `had_another` means that the client
  /// sent another release's key, which it may have received from another node.
  void add(visit one, bool had_another);
  /// Takes as many visits as fit into one command.
  batch take();
  /// Requeues visits that may not have been written.
  void give_back(const batch& taken);

  std::size_t waiting() const;
  std::atomic<std::uint64_t> dropped{0};

private:
  struct sighting {
    std::uint64_t release = 0, time_ms = 0;
  };

  mutable std::mutex lock_;
  /// The keys are hashes of client and namespace.
  std::unordered_map<std::uint64_t, visit> waiting_;
  std::unordered_map<std::uint64_t, sighting> recent_;
};

} // namespace muster::apollo
