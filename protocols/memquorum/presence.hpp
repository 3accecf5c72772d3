#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <future>
#include <memory>
#include <string>

#include "actors/api/node.hpp"
#include "protocols/common/calls/io_pool.hpp"

namespace muster::memquorum {

struct presence_settings {
  std::string node_name;
  std::uint16_t grpc_port = 0;
  /// Asks a group that this node leads to hand over. Must not block.
  std::function<void(partition_id, node_id)> hand_over;
};

/// Keeps this node registered as an engine, with its role and its shards.
/// Used by main's thread.
class presence {
public:
  presence(api::node& node, common::io_pool& pool, presence_settings chosen);
  presence(const presence&) = delete;
  presence& operator=(const presence&) = delete;
  ~presence();

  /// Takes the node out of the registry and gives away the groups that it
  /// leads. Blocks, for seconds at most; the pool must still run.
  void leave();

private:
  std::shared_ptr<std::atomic<bool>> leaves_;
  std::future<void> left_;
};

} // namespace muster::memquorum
