// Each node of a cluster knows all accounts, whatever happened to it.
#include <doctest/doctest.h>

#include <cstddef>
#include <memory>
#include <string>

#include <caf/send.hpp>

#include "actors/runtime/node/messages.hpp"
#include "tests/harness/support/account_commands.hpp"
#include "tests/unit/actors/runtime/whole_cluster.hpp"

using namespace muster;

namespace {

using test::whole_cluster;
using test::whole_node;

constexpr partition_id meta{0};

caf::actor actor_of(const whole_node& n, const std::string& kind) {
  for (const auto& [name, actor] : n.node->actors())
    if (name == kind)
      return actor;
  FAIL("there is no " << kind);
  return {};
}

void add_user(whole_cluster& c, std::size_t at, const std::string& name) {
  const auto command =
      std::make_shared<const pb::Command>(test::user_put(name));
  caf::scoped_actor self{c.nodes[at]->node->system()};
  // One whose outcome is not known may have been added.
  whole_node::wait([&] {
    const auto done = c.nodes[at]->propose(self, meta, command);
    return done
           && (done->code == errc::ok || done->code == errc::already_exists);
  });
}

void wait_known(whole_cluster& c, std::size_t at, const std::string& name) {
  whole_node::wait([&] {
    const auto known = c.nodes[at]->node->accounts();
    return known && known->find(name);
  });
}

} // namespace

TEST_CASE("accounts: changes reach all nodes, even after a crash or rebuild") {
  whole_cluster c;
  add_user(c, 0, "one");
  for (std::size_t at = 0; at < 3; ++at)
    wait_known(c, at, "one");

  for (const auto& each : c.nodes)
    caf::anon_send_exit(actor_of(*each, "account_keeper"),
                        caf::exit_reason::kill);
  add_user(c, 1, "two");
  for (std::size_t at = 0; at < 3; ++at)
    wait_known(c, at, "two");

  // The first node has to wait for the third, and hears of nothing meanwhile.
  c.stop(2);
  auto& first = *c.nodes[0]->node;
  const auto is_rebuilding = [&] {
    return first.figures().partitions[meta.value].rebuilding.get() != 0;
  };
  caf::anon_send(actor_of(*c.nodes[0], "supervisor"),
                 runtime::rebuild_group{meta, "for a test"});
  whole_node::wait(is_rebuilding);
  add_user(c, 1, "three");
  c.restart(2);
  whole_node::wait([&] { return !is_rebuilding(); });
  for (std::size_t at = 0; at < 3; ++at)
    wait_known(c, at, "three");
}
