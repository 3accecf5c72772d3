#include <atomic>

#include <doctest/doctest.h>

#include "protocols/base/async/io_pool.hpp"
#include "protocols/frontend/store/instance_calls.hpp"
#include "tests/unit/actors/runtime/whole_cluster.hpp"

using namespace muster;
using namespace muster::test;

namespace {

struct results {
  result<void> registered, removed;
  std::atomic<bool> ended{false};
};

boost::asio::awaitable<void> register_and_remove(api::node& node, results& to) {
  const api::request_meta meta{{}, node.time().steady() + deadline};
  const common::call_scope by{node, meta};
  const service_key key{"public", "DEFAULT_GROUP", "web"};
  naming::instance one;
  one.ip = "127.0.0.1";
  one.port = 80;
  one.ephemeral = false;
  const common::instance_at where{"127.0.0.1", 80, false};
  const std::string client = "client";
  to.registered = co_await common::register_instance(by, key, client, one);
  to.removed = co_await common::remove_instance(by, key, client, where);
  to.ended = true;
}

} // namespace

TEST_CASE("a namespace at its limit of services still allows removals") {
  whole_cluster cluster(
      [](whole_node& each) { each.options.naming.services_per_space_max = 0; });
  auto& node = *cluster.nodes[0]->node;
  results found;
  common::io_pool pool({.threads = 1}, node.system(), node.time());
  pool.start();
  pool.spawn(0, [&] { return register_and_remove(node, found); });
  whole_node::wait([&] { return found.ended.load(); });
  REQUIRE_FALSE(found.registered);
  CHECK(found.registered.error().code == errc::resource_exhausted);
  CHECK(found.removed);
}
