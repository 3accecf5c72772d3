#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "protocols/apis/memquorum/shards.hpp"

/// Lists and deletes the topics of all shards. It checks no permissions.
namespace muster::memquorum {

struct topic_summary {
  std::vector<std::uint32_t> shards;
  std::uint64_t entries = 0;
  std::uint64_t bytes = 0;
  std::uint64_t groups = 0;
};
using topics_by_name = std::map<std::string, topic_summary>;

awaitable<result<topics_by_name>> list_topics(common::call_scope by);

/// Returns whether the topic existed. After an error, a part of it may be
/// deleted, and another call deletes the rest.
awaitable<result<bool>> delete_topic(common::call_scope by, std::string topic);
/// The same for the offsets up to which a topic of Kafka was applied.
awaitable<result<bool>> delete_kafka_offsets(common::call_scope by,
                                             std::string topic);

} // namespace muster::memquorum
