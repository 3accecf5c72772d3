// What a lone write or read costs three real nodes.
#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "tests/unit/actors/runtime/cluster/changing_cluster.hpp"
#include "tests/unit/actors/runtime/whole_cluster.hpp"

using namespace muster;
using namespace std::chrono_literals;

namespace {
namespace write_cost {

constexpr std::uint64_t repeats = 200;

struct counts {
  std::uint64_t messages = 0;
  std::uint64_t syncs = 0;
  std::uint64_t entries = 0;
};

counts totals_of(const test::whole_cluster& nodes) {
  counts total;
  for (const auto& member : nodes.nodes) {
    total.messages += member->node->figures().peer_messages_sent.get();
    total.syncs += member->node->figures().log_syncs.get();
    total.entries += member->node->figures().log_entries.get();
  }
  return total;
}

/// Checks the cost of one step, beyond what idle nodes can send meanwhile.
void check_cost(const test::whole_cluster& nodes, const counts& per_step,
                const std::function<void()>& step) {
  std::chrono::steady_clock::time_point began;
  counts before;
  counts after;
  // A new cluster writes entries of its own and balances its leaders. A series
  // that met such entries is repeated.
  test::whole_node::wait([&] {
    began = std::chrono::steady_clock::now();
    before = totals_of(nodes);
    for (std::uint64_t number = 0; number < repeats; ++number)
      step();
    after = totals_of(nodes);
    return after.entries - before.entries <= repeats * per_step.entries;
  });
  // In a tick, each of six links can carry heartbeats, replies and a report.
  const auto ticks = static_cast<std::uint64_t>(
      (std::chrono::steady_clock::now() - began) / (25ms * test::slowness) + 2);
  CHECK(after.messages - before.messages
        <= repeats * per_step.messages + ticks * 6 * 3);
  CHECK(after.syncs - before.syncs <= repeats * per_step.syncs + ticks * 3);
}

} // namespace write_cost
} // namespace

TEST_CASE("cost: a write takes at most seven messages, and a sync per node") {
  test::whole_cluster nodes;
  const config_key key{"public", "group", "data"};
  for (std::size_t entry = 0; entry < 3; ++entry)
    // The forwarded call, and an append, a reply and a commit per follower.
    write_cost::check_cost(
        nodes, {.messages = 7, .syncs = 3, .entries = 3},
        [&] { REQUIRE(nodes.publish(entry, key, "content").has_value()); });
}

TEST_CASE("cost: a small forwarded write stores no rows about itself") {
  test::whole_cluster nodes;
  const config_key key{"public", "group", "data"};
  const auto rows_after_writes = [&](const std::string& content) {
    for (std::size_t number = 0; number < 30; ++number)
      REQUIRE(nodes.publish(number % 3, key, content).has_value());
    std::size_t rows = 0;
    auto& member = *nodes.nodes[2];
    member.tables.reader(member.holder(key))
        ->scan(table_id::dedupe, {},
               [&rows](std::string_view, std::string_view) { return ++rows; });
    return rows;
  };
  // A write that meets a change of leader can get two.
  CHECK(rows_after_writes("small") < 10);
  CHECK(rows_after_writes(std::string(10'000, 'x')) >= 20);
}

TEST_CASE("cost: a follower's read barrier needs no heartbeats") {
  test::whole_cluster nodes;
  for (const auto& member : nodes.nodes) {
    const auto& node = *member->node;
    const bool leads = node.figures().partitions[0].leads.get() != 0;
    caf::scoped_actor self{member->node->system()};
    write_cost::check_cost(nodes, {.messages = leads ? 4U : 2U}, [&] {
      self->request(node.replica(partition_id{0}), 10s, api::read_barrier{})
          .receive(
              [](log_index) {},
              [](const caf::error& why) { FAIL(api::from_caf(why).message); });
    });
  }
}

TEST_CASE("cost: a learner of partition 0 gets many writes per message") {
  test::changing_cluster cluster{6};
  test::whole_node* leader = nullptr;
  const test::whole_node* learner = nullptr;
  test::whole_node::wait([&] {
    leader = nullptr;
    learner = nullptr;
    for (const auto& member : cluster.nodes) {
      const auto& figures = member->node->figures().partitions[0];
      const auto voters = figures.voters.load();
      if (figures.leads.get() != 0)
        leader = member.get();
      if (voters && voters->size() == 5
          && !std::ranges::count(*voters, member->node->members()->self))
        learner = member.get();
    }
    return leader != nullptr && learner != nullptr;
  });
  const auto command = std::make_shared<pb::Command>();
  command->mutable_namespace_remove()->set_id("absent");
  caf::scoped_actor self{leader->node->system()};
  const auto& figures = learner->node->figures();
  const auto began = std::chrono::steady_clock::now();
  const auto before = figures.peer_messages_received.get();
  log_index last;
  for (std::uint64_t number = 0; number < write_cost::repeats; ++number) {
    const auto done = leader->propose(self, partition_id{0}, command);
    REQUIRE(done.has_value());
    last = done->index;
  }
  test::whole_node::wait(
      [&] { return figures.partitions[0].applied.get() >= last.value; });
  const auto received = figures.peer_messages_received.get() - before;
  const auto took = std::chrono::steady_clock::now() - began;
  // In a tick, each of five links can carry heartbeats, replies and a report.
  const auto idle = (took / (25ms * test::slowness) + 2) * 5 * 3;
  CHECK(std::cmp_less_equal(received, took / 10ms + 1 + idle));
}
