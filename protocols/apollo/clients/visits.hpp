#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <unordered_map>

#include "muster/apollo_clients.pb.h"

namespace muster::apollo {

/// Reads of this node's clients that have yet to be written. Any thread.
class visit_log {
public:
  using visit = pb::apollo::clients::Visit;
  using batch = pb::apollo::clients::Change::Visits;

  static constexpr std::size_t waiting_max = 20'000;
  static constexpr std::size_t recent_max = 200'000;

  /// One that says nothing new is left out. `had_another`: the client came with
  /// another release's key, which it may have from another node.
  void add(visit one, bool had_another);
  /// As many as one command takes.
  batch take();
  /// They may not have been written.
  void give_back(const batch& taken);

  std::size_t waiting() const;
  std::atomic<std::uint64_t> dropped{0};

private:
  struct sighting {
    std::uint64_t release = 0, time_ms = 0;
  };

  mutable std::mutex lock_;
  /// Keys: a hash of client and namespace.
  std::unordered_map<std::uint64_t, visit> waiting_;
  std::unordered_map<std::uint64_t, sighting> recent_;
};

} // namespace muster::apollo
