#include "protocols/apis/memquorum/topics.hpp"

#include <cstdint>
#include <string>
#include <utility>

#include "actors/core/model/memquorum/domain.hpp"

namespace muster::memquorum {

namespace {

/// Repeats the command in each shard until it has nothing left to delete.
awaitable<result<bool>> delete_in_all_shards(common::call_scope by,
                                             stored::Change change) {
  MUSTER_CO_TRY(model::memory_domain::check(change));
  bool has_existed = false;
  for (std::uint32_t shard = 0; shard < shard_count(by.node);) {
    const auto done = co_await change_shard(by, shard, change);
    MUSTER_CO_TRY(done);
    has_existed = has_existed || done->existed;
    if (done->id == 0)
      ++shard;
  }
  co_return has_existed;
}

} // namespace

awaitable<result<topics_by_name>> list_topics(common::call_scope by) {
  if (!frontend::is_upgrade_complete(by.node,
                                     model::memory_domain::drop_command_set))
    co_return fail(errc::failed_precondition,
                   "listing topics needs all members to run this version of "
                   "Muster");
  stored::Read query;
  query.set_topics(true);
  topics_by_name out;
  for (std::uint32_t shard = 0; shard < shard_count(by.node); ++shard) {
    const auto found =
        co_await read_shard(by, shard, query, consistency::linearizable);
    MUSTER_CO_TRY(found);
    for (const auto& topic : found->topics()) {
      auto& summary = out[topic.name()];
      summary.shards.push_back(shard);
      summary.entries += topic.stream().end() - topic.stream().first();
      summary.bytes += topic.stream().bytes();
      summary.groups += topic.groups();
    }
  }
  co_return out;
}

awaitable<result<bool>> delete_topic(common::call_scope by, std::string topic) {
  stored::Change change;
  change.mutable_drop()->set_topic(std::move(topic));
  return delete_in_all_shards(by, std::move(change));
}

awaitable<result<bool>> delete_kafka_offsets(common::call_scope by,
                                             std::string topic) {
  stored::Change change;
  change.set_drop_positions(std::move(topic));
  return delete_in_all_shards(by, std::move(change));
}

} // namespace muster::memquorum
