#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "protocols/apis/memquorum/nacos_presence.hpp"
#include "protocols/frontend/jobs/job.hpp"

namespace muster::memquorum {

struct presence_settings {
  std::string node_name;
  std::uint16_t grpc_port = 0;
  /// Transfers the leadership of a group that this node leads. Must not block.
  std::function<void(partition_id, node_id)> hand_over;
  nacos_settings nacos;
};

class engine_registration;

/// Keeps this node in the service registry, and in an external Nacos if there
/// is one, with its role and shards, as a server of MemQuorum (a key-value and
/// stream API). The leader deregisters members that are down from this
/// cluster's registry. Owned by the front end; used by the main thread.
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
  std::optional<nacos_presence> external_;
};

} // namespace muster::memquorum
