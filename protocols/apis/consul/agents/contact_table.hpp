#pragma once

#include <atomic>
#include <cstddef>
#include <string>

#include "actors/core/base/clock.hpp"
#include "agents/agents.pb.h"
#include "protocols/base/limits/keyed_table.hpp"

namespace muster::agents {

/// When this member last heard from each host agent. It is kept only in memory,
/// so heartbeats never reach the Raft log. Thread-safe.
class contact_table {
public:
  /// `node` is in lower case.
  void record(const std::string& node, bool is_leaving, steady_time now);

  /// Responds to the leader, and forgets the contacts that are old.
  wire::ContactReport report(steady_time now);

  /// Whether the leader has asked recently, so that heartbeats to this member
  /// keep a host alive.
  bool is_reporting(steady_time now) const;

private:
  static constexpr std::size_t contacts_max = 1'000'000;

  struct contact {
    std::string node;
    steady_time heard_at;
    bool is_leaving = false;
  };

  common::keyed_table<std::string, contact> contacts_{contacts_max, 8};
  std::atomic<steady_time> asked_at_{};
  std::atomic<steady_time> listening_since_{};
};

} // namespace muster::agents
