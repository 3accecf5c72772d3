#include "protocols/memquorum/shards.hpp"

#include <memory>
#include <utility>

#include "actors/core/model/packed.hpp"

namespace muster::memquorum {

awaitable<result<model::outcome>> change_shard(common::asker by,
                                               std::uint32_t shard,
                                               const stored::Change& what) {
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(to_unix_ms(by.node.time().wall()));
  model::pack(rules::domain_number, what, *command);
  return common::propose(by, rules::partition_of_shard(shard),
                         std::move(command));
}

awaitable<result<stored::Found>> read_shard(common::asker by,
                                            std::uint32_t shard,
                                            stored::Read what, freshness how) {
  const auto partition = rules::partition_of_shard(shard);
  if (how == freshness::latest) {
    const api::read_barrier barrier{by.meta};
    const auto caught_up =
        co_await common::ask(by.node.replica(partition), barrier);
    if (!caught_up)
      co_return std::unexpected(caught_up.error());
  }
  api::query query{by.meta, partition, {}};
  model::pack(rules::domain_number, what, query.what);
  const auto answer =
      co_await common::ask(by.node.tables(partition), std::move(query));
  if (!answer)
    co_return std::unexpected(answer.error());
  auto found =
      model::unpack<stored::Found>(rules::domain_number, *answer->what);
  if (!found)
    co_return fail(errc::internal, "cannot decode the result of the read");
  co_return std::move(*found);
}

} // namespace muster::memquorum
