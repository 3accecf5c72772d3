#include "protocols/memquorum/shards.hpp"

#include "actors/core/model/memory/domain.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::memquorum {

awaitable<result<model::outcome>> change_shard(common::asker by,
                                               std::uint32_t shard,
                                               const stored::Change& what) {
  return frontend::store(by.node, by.meta, rules::partition_of_shard(shard))
      .write<model::memory_domain>(what);
}

awaitable<result<stored::Found>> read_shard(common::asker by,
                                            std::uint32_t shard,
                                            stored::Read what, freshness how) {
  using frontend::consistency;
  return frontend::store(by.node, by.meta, rules::partition_of_shard(shard))
      .read<model::memory_domain>(what, how == freshness::latest
                                            ? consistency::linearizable
                                            : consistency::local);
}

} // namespace muster::memquorum
