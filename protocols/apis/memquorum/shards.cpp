#include "protocols/apis/memquorum/shards.hpp"

#include "actors/core/model/memquorum/domain.hpp"

namespace muster::memquorum {

awaitable<result<model::outcome>> change_shard(common::call_scope by,
                                               std::uint32_t shard,
                                               const stored::Change& what) {
  return frontend::store(by.node, by.meta, rules::partition_of_shard(shard))
      .write<model::memory_domain>(what);
}

awaitable<result<stored::Found>> read_shard(common::call_scope by,
                                            std::uint32_t shard,
                                            stored::Read what,
                                            consistency how) {
  return frontend::store(by.node, by.meta, rules::partition_of_shard(shard))
      .read<model::memory_domain>(what, how);
}

} // namespace muster::memquorum
