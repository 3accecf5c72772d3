// A replica that others cannot do without yet waits to be rebuilt, for as long
// as that takes. Its node serves all the same.
#include <doctest/doctest.h>

#include <caf/send.hpp>

#include "actors/runtime/node/messages.hpp"
#include "tests/unit/actors/runtime/stopping_stores.hpp"
#include "tests/unit/actors/runtime/whole_cluster.hpp"

using namespace muster;
using namespace std::chrono_literals;

namespace {

using test::whole_cluster;
using test::whole_node;

const config_key key{"public", "waiting", "row"};
const error full{errc::resource_exhausted, "no space left"};

/// Of three nodes the first one has a disk that can be full.
struct waiting_cluster {
  test::stopping_stores stores;
  whole_cluster c{[this](whole_node& n) {
    if (n.options.self == node_id{1})
      n.options.stores = &stores;
  }};
  partition_id group = c.nodes[0]->holder(key);

  runtime::node& node() { return *c.nodes[0]->node; }
  bool is_rebuilding(partition_id p) {
    return node().figures().partitions[p.value].rebuilding.get() != 0;
  }
  void rebuild(partition_id p) {
    for (const auto& [name, actor] : node().actors())
      if (name == "supervisor")
        caf::anon_send(actor, runtime::rebuild_group{p, "for a test"});
    whole_node::wait([&] { return is_rebuilding(p); });
  }
  void fill_disk_for_a_while() {
    stores.stop(full);
    whole_node::wait([&] { return stores.attempts() > 0; });
    CHECK(node().state() == api::node_state::impaired);
    stores.repair();
  }
};

} // namespace

TEST_CASE("rebuild: a waiting node serves, even after its disk was full") {
  waiting_cluster w;
  REQUIRE(w.c.publish(1, key, "before"));
  w.c.stop(2);
  w.rebuild(w.group);
  w.fill_disk_for_a_while();
  w.c.nodes[0]->wait_serving();
  CHECK(w.is_rebuilding(w.group));
  CHECK(w.c.content(0, key) == "before");
  whole_node::wait([&] {
    const auto done = w.c.publish(0, key, "meanwhile");
    // Nothing else is said to who may as well ask another node.
    CHECK((done || done.error().code == errc::unavailable));
    return done && done->code == errc::ok;
  });
  w.c.restart(2);
  whole_node::wait([&] { return !w.is_rebuilding(w.group); });
  whole_node::wait([&] { return w.c.content(0, key) == "meanwhile"; });
}

TEST_CASE("rebuild: without its own partition 0 a node sends all to others") {
  waiting_cluster w;
  REQUIRE(w.c.publish(1, key, "before"));
  w.c.stop(2);
  w.rebuild(partition_id{0});
  const auto is_closed = [&] { return api::is_closed(w.node()); };
  whole_node::wait(is_closed);
  w.stores.stop(full);
  whole_node::wait([&] { return w.stores.attempts() > 0; });
  CHECK(is_closed());
  w.stores.repair();
  whole_node::wait(
      [&] { return w.node().figures().stores_stopped.get() == 0; });
  CHECK(is_closed());
  w.c.restart(2);
  w.c.nodes[0]->wait_serving();
  whole_node::wait([&] { return !w.is_rebuilding(partition_id{0}); });
  CHECK(w.c.content(0, key) == "before");
}
