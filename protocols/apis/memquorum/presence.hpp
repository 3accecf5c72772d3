#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "protocols/frontend/jobs/job.hpp"

namespace muster::memquorum {

struct presence_settings {
  std::string node_name;
  std::uint16_t grpc_port = 0;
  /// Transfers the leadership of a group that this node leads. Must not block.
  std::function<void(partition_id, node_id)> hand_over;
};

class engine_registration;

/// Keeps this node in the service registry, with its role and shards, as a
/// server of MemQuorum (a key-value and stream API). The leader deregisters
/// members that are down. Owned by the front end; used by the main thread.
class presence {
public:
  presence(frontend::job_context context, presence_settings chosen);

  /// Deregisters the node and transfers the leaderships that it holds. Blocks
  /// for a few seconds at most; the pool must still run.
  void leave();

private:
  common::io_pool& pool_;
  const std::shared_ptr<engine_registration> registration_;
  frontend::job heartbeat_, cleanup_;
};

} // namespace muster::memquorum
