#pragma once

#include <cstdint>
#include <string_view>

#include <boost/asio/awaitable.hpp>

#include "actors/core/model/memquorum/rules.hpp"
#include "muster/memory.pb.h"
#include "protocols/frontend/store/node_calls.hpp"
#include "protocols/frontend/store/store.hpp"

/// Reads and writes local or remote shards of MemQuorum, a key-value and stream
/// API. It checks no permissions. Use it on a thread with an actor bridge.
namespace muster::memquorum {

namespace stored = muster::pb::memory;
namespace rules = model::memory;
using boost::asio::awaitable;

inline std::uint32_t shard_count(const api::node& node) {
  return static_cast<std::uint32_t>(node.facts().partitions);
}

inline std::uint32_t shard_of(const api::node& node, std::string_view user) {
  return rules::shard_of(user, node.facts().partitions);
}

/// Completes when a majority has the change on disk. After the error `unknown`,
/// it may have been applied. `change` is copied before the call returns.
awaitable<result<model::outcome>> change_shard(common::call_scope by,
                                               std::uint32_t shard,
                                               const stored::Change& change);

using frontend::consistency;

awaitable<result<stored::Found>> read_shard(common::call_scope by,
                                            std::uint32_t shard,
                                            stored::Read query,
                                            consistency how);

} // namespace muster::memquorum
