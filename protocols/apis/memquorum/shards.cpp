#include "protocols/apis/memquorum/shards.hpp"

#include "actors/core/model/memquorum/domain.hpp"

namespace muster::memquorum {

awaitable<result<model::outcome>> change_shard(common::call_scope by,
                                               std::uint32_t shard,
                                               const stored::Change& change) {
  return frontend::store(by.node, by.meta, rules::partition_of_shard(shard))
      .write<model::memory_domain>(change);
}

awaitable<result<stored::Found>> read_shard(common::call_scope by,
                                            std::uint32_t shard,
                                            stored::Read query,
                                            consistency how) {
  return frontend::store(by.node, by.meta, rules::partition_of_shard(shard))
      .read<model::memory_domain>(query, how);
}

} // namespace muster::memquorum
