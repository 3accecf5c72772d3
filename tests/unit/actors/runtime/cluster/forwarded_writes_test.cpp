// Writes that followers forward while connections and leaders fail.
#include <doctest/doctest.h>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "tests/unit/actors/runtime/whole_cluster.hpp"

using namespace muster;

namespace {
namespace forwarded_writes {

config_key own_key(std::size_t writer, std::size_t number) {
  return {"public", "group-" + std::to_string(number % 11),
          std::to_string(writer) + "-" + std::to_string(number)};
}

/// Returns the index of the last entry that changed the config, or 0.
std::uint64_t revision_of(const test::whole_node& member,
                          const config_key& key) {
  const auto known = member.node->configs().find(key.view());
  return known && *known ? (*known)->revision : 0;
}

} // namespace forwarded_writes
} // namespace

TEST_CASE("forwarded writes: each is applied exactly once") {
  using namespace forwarded_writes;
  test::whole_cluster nodes;
  constexpr std::size_t writer_count = 8;
  std::vector<std::vector<result<model::outcome>>> results(writer_count);
  std::atomic<std::size_t> acknowledged{0};
  const auto wait_for_more = [&acknowledged] {
    test::whole_node::wait([&, before = acknowledged.load()] {
      return acknowledged > before + 100;
    });
  };
  std::vector<std::jthread> writers;
  writers.reserve(writer_count);
  for (std::size_t writer = 0; writer < writer_count; ++writer)
    writers.emplace_back([&, writer](const std::stop_token& stop) {
      for (auto& own = results[writer]; !stop.stop_requested();) {
        own.push_back(nodes.publish(0, own_key(writer, own.size()), "text"));
        acknowledged += own.back() ? 1U : 0U;
      }
    });
  for (const std::size_t other : {1U, 2U}) {
    // The leaders stay, but their responses are lost.
    wait_for_more();
    nodes.links.at({0, other})->cut();
    nodes.links.at({other, 0})->cut();
    nodes.mend(other);
    wait_for_more();
    nodes.stop(other);
    wait_for_more();
    nodes.restart(other);
  }
  writers.clear();
  std::size_t failures = 0;
  std::size_t repeated = 0;
  for (std::size_t writer = 0; writer < writer_count; ++writer)
    for (std::size_t number = 0; number < results[writer].size(); ++number) {
      const auto& done = results[writer][number];
      const auto revision =
          revision_of(*nodes.nodes[0], own_key(writer, number));
      failures += done ? 0U : 1U;
      repeated += done && (done->existed || done->index.value != revision);
    }
  CHECK(failures == 0);
  CHECK(repeated == 0);
}
