// Calls that remain in a replica which its node has given up.
#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <memory>
#include <utility>

#include "actors/runtime/raft/member.hpp"
#include "tests/unit/actors/runtime/cluster/changing_cluster.hpp"

using namespace muster;
using namespace std::chrono_literals;

namespace {

template <class Response, class Message>
result<Response> call_replica(test::changing_cluster& cluster, std::size_t at,
                              partition_id partition, Message message) {
  const auto& node = *cluster.nodes[at]->node;
  caf::scoped_actor self{cluster.nodes[at]->node->system()};
  result<Response> out = fail(errc::unknown, "no response");
  self->request(caf::actor_cast<runtime::member_actor>(node.replica(partition)),
                10s, std::move(message))
      .receive([&](const Response& response) { out = response; },
               [&](const caf::error& e) {
                 out = std::unexpected(api::from_caf(e));
               });
  return out;
}

/// Waits until the five partitions are spread evenly and served by all nodes.
/// Returns the node that leads only one, so that it can keep a second one.
std::size_t least_loaded(test::changing_cluster& cluster) {
  std::size_t out = 0;
  test::whole_node::wait([&] {
    const auto rows = cluster.rows(0);
    return rows.size() == 3 && std::ranges::all_of(rows, [&](const auto& row) {
             if (row.second.leads == 1)
               out = row.first;
             const auto members = cluster.nodes[row.first]->node->members();
             return row.second.leads <= 2 && members->own().shows.size() == 4;
           });
  });
  return out;
}

} // namespace

TEST_CASE("departing replica: a write finds a leader that was elected later") {
  test::changing_cluster cluster{3};
  const auto next_leader = least_loaded(cluster);
  const auto leader_of = [&](partition_id partition) {
    const auto status = call_replica<runtime::group_status>(
        cluster, next_leader, partition, runtime::get_group{});
    return status ? status->leader : node_id{};
  };
  const node_id next_id{next_leader + 1};
  std::size_t number = 0;
  partition_id partition;
  node_id old_id;
  test::whole_node::wait([&] {
    partition = cluster.nodes[0]->holder(test::key_of(++number));
    old_id = leader_of(partition);
    return old_id.value != 0 && old_id != next_id;
  });
  const std::size_t old_leader = old_id.value - 1;
  const auto departing = 3 - old_leader - next_leader;
  cluster.write(departing, number, "value");
  test::whole_node::wait(
      [&] { return cluster.shows(next_leader, number, "value"); });

  raft::log_position permit;
  permit.term = term_id{~0ULL};
  REQUIRE(call_replica<api::done>(cluster, departing, partition,
                                  runtime::give_up_group{partition, permit}));
  test::whole_node::wait([&] {
    static_cast<void>(call_replica<api::done>(cluster, old_leader, partition,
                                              runtime::hand_over{next_id}));
    return leader_of(partition) == next_id;
  });

  // No response comes, because the node's own tables no longer advance.
  const auto key = test::key_of(number);
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(2);
  auto& removed = *command->mutable_config_remove()->mutable_key();
  removed.set_namespace_id(key.space);
  removed.set_group(key.group);
  removed.set_data_id(key.data_id);
  caf::anon_send(cluster.nodes[departing]->node->replica(partition),
                 api::propose{{}, std::move(command)});
  test::whole_node::wait(
      [&] { return !cluster.shows(next_leader, number, "value"); });
}
