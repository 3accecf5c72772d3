// A member is started without the others on its data, commits what nobody else
// hears of, and comes back. What the others acknowledged meanwhile stays, and
// all end equal.
#include <doctest/doctest.h>

#include <cstddef>
#include <optional>
#include <string>
#include <utility>

#include "tests/unit/actors/runtime/whole_cluster.hpp"

using namespace muster;
using namespace std::chrono_literals;

namespace {

using test::whole_cluster;
using test::whole_node;

constexpr std::size_t keys = 8;

/// In all partitions.
config_key key_of(std::size_t number) {
  return {"public", "g" + std::to_string(number), "d"};
}

void write(whole_cluster& c, std::size_t at, const std::string& content) {
  for (std::size_t n = 0; n < keys; ++n)
    whole_node::wait([&] {
      const auto done = c.publish(at, key_of(n), content);
      return done && done->code == errc::ok;
    });
}

/// As a server does that knows of no cluster: it is stopped in good order, and
/// leaves tables, no log, and itself as the only voter of all groups.
void run_alone(whole_cluster& c, std::size_t at, std::size_t writes) {
  auto& node = *c.nodes[at];
  auto cluster = std::exchange(node.options.cluster, std::nullopt);
  node.start();
  for (std::size_t n = 0; n < writes; ++n)
    write(c, at, "alone " + std::to_string(n));
  c.stop(at);
  node.options.cluster = std::move(cluster);
}

void check_all(whole_cluster& c, const std::string& content) {
  for (std::size_t at = 0; at < c.nodes.size(); ++at)
    for (std::size_t n = 0; n < keys; ++n) {
      CAPTURE(at);
      CAPTURE(n);
      whole_node::wait([&] { return c.content(at, key_of(n)) == content; });
    }
}

} // namespace

TEST_CASE("diverged: writes that the majority acknowledged survive") {
  // Alone it wrote less than the others, or more.
  for (const std::size_t writes : {1U, 12U}) {
    CAPTURE(writes);
    whole_cluster c;
    write(c, 1, "before");
    c.stop(0);
    run_alone(c, 0, writes);
    for (std::size_t n = 0; n < 5; ++n)
      write(c, 1, "together");
    c.restart(0);
    check_all(c, "together");
    write(c, 0, "after");
    check_all(c, "after");
  }
}

TEST_CASE("diverged: values read from a diverged node are replaced") {
  whole_cluster c;
  write(c, 1, "before");
  c.stop(0);
  run_alone(c, 0, 12);
  write(c, 1, "together");
  c.stop(1);
  c.stop(2);
  // With nobody else there it leads alone, and the next one reads there.
  for (const std::size_t at : {0U, 1U}) {
    c.nodes[at]->begin();
    whole_node::wait([&] { return c.content(at, key_of(0)) == "alone 11"; });
  }
  c.nodes[2]->begin();
  check_all(c, "together");
}

TEST_CASE("diverged: a diverged node does not lead after a full restart") {
  whole_cluster c;
  write(c, 1, "before");
  c.stop(0);
  run_alone(c, 0, 12);
  write(c, 1, "together");
  c.stop(1);
  c.stop(2);
  for (const auto& each : c.nodes)
    each->begin();
  for (const auto& each : c.nodes)
    each->wait_serving();
  check_all(c, "together");
}
