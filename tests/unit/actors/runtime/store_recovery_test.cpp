#include "tests/unit/actors/runtime/stopping_stores.hpp"
#include "tests/unit/actors/runtime/whole_node.hpp"

/// What a node does when its stores stop: it says so at once, refuses writes
/// with the reason, goes on to answer reads, and is back as soon as they are.
namespace muster::test {
namespace {

/// A standalone node whose stores stop on request.
struct stopping_node {
  stopping_stores stores;
  std::atomic<int> lost = 0;
  whole_node n;

  stopping_node() : n(node_id{1}, {}) {
    n.options.cluster.reset();
    n.options.stores = &stores;
    n.options.stores_lost = [this](const error&) { ++lost; };
    n.start();
  }
};

const config_key key{"public", "g", "a"};
const error full{errc::resource_exhausted, "no space left"};

} // namespace

TEST_CASE("a node reports stopped stores, refuses writes, and recovers") {
  stopping_node s;
  caf::scoped_actor self(s.n.node->system());
  REQUIRE(s.n.publish(self, key, "one").has_value());
  for (int round = 0; round < 2; ++round) {
    s.stores.stop(full);
    CHECK(s.n.node->state() == api::node_state::impaired);
    CHECK(!api::is_closed(*s.n.node));
    result<model::outcome> refused = fail(errc::ok, "");
    whole_node::wait([&] {
      refused = s.n.publish(self, key, "lost");
      return !refused
             && refused.error().message.find("disk is full")
                    != std::string::npos;
    });
    CHECK(refused.error().code == errc::unavailable);
    CHECK(s.n.content(self, key) == "one");
    whole_node::wait([&] { return s.stores.attempts() > 0; });
    CHECK(s.n.node->state() == api::node_state::impaired);
    s.stores.repair();
    s.n.wait_serving();
    REQUIRE(s.n.publish(self, key, "one").has_value());
  }
  CHECK(s.lost == 0);
}

TEST_CASE("stores that only a new start can bring back are reported once") {
  stopping_node s;
  s.stores.stop({errc::data_loss, "damaged"});
  whole_node::wait([&] { return s.lost > 0; });
  CHECK(s.n.node->state() == api::node_state::impaired);
  s.n.node->stop();
  CHECK(s.lost == 1);
  CHECK(s.stores.attempts() == 1);
}

} // namespace muster::test
