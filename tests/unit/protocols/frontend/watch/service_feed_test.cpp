// A changed service is either collected or covered by a pending rescan.
#include "protocols/frontend/watch/service_feed.hpp"

#include <doctest/doctest.h>

#include "actors/api/memory_rows.hpp"
#include "tests/unit/protocols/frontend/http/fake_node.hpp"

using namespace muster;
using frontend::service_feed;

namespace {

/// A node that has two services, in different namespaces.
struct node_with_services : test::fake_node {
  node_with_services() {
    directory.insert(orders);
    directory.insert(billing);
  }
  const api::service_directory& services() const override { return directory; }

  void report(service_feed& feed, const service_key& key) const {
    const auto row = api::memory_rows::service_row(key);
    feed.note({all_views, &row});
  }

  const service_key orders{"public", "shop", "orders"};
  const service_key billing{"staging", "shop", "billing"};
  const service_key deleted{"public", "shop", "deleted"};
  const api::row_selector all_views = api::memory_rows::all_service_views();
  api::service_directory directory;
};

} // namespace

TEST_CASE_FIXTURE(node_with_services, "service feed: repeated changes merge") {
  service_feed feed(service_feed::start::empty);
  for (const auto& key : {orders, deleted, orders})
    report(feed, key);
  CHECK_FALSE(feed.rescan(*this));
  CHECK((feed.take() == std::set{orders, deleted}));
  CHECK(feed.changed().empty());
}

TEST_CASE_FIXTURE(node_with_services,
                  "service feed: the first scan runs once") {
  service_feed feed(service_feed::start::with_rescan);
  CHECK(feed.take().empty());
  CHECK(feed.rescan(*this));
  CHECK((feed.take() == std::set{orders, billing}));
  CHECK_FALSE(feed.rescan(*this));
}

TEST_CASE_FIXTURE(node_with_services,
                  "service feed: a rescan covers missed changes") {
  service_feed feed(service_feed::start::empty, 2);
  report(feed, deleted);
  SUBCASE("a change without a row") {
    feed.note({all_views, nullptr});
  }
  SUBCASE("more changes than the limit") {
    report(feed, orders);
    CHECK_FALSE(feed.rescan(*this));
    report(feed, billing);
  }
  CHECK_FALSE(feed.changed().contains(billing));
  CHECK(feed.rescan(*this));
  CHECK((feed.take() == std::set{orders, billing, deleted}));
}
