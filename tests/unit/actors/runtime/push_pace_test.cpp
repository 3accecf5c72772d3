// How fast, and in which order, a large service notifies its subscribers.
#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/core/watch/push_pace.hpp"
#include "tests/unit/actors/runtime/naming_harness.hpp"

using namespace muster;
using namespace std::chrono_literals;

namespace {

/// Reports the size that the selected instances would have.
struct measuring_sink final : api::push_sink {
  bool push(const api::push_item& item, std::uint64_t id) override {
    listed = naming::select(*item.service, {item.clusters}).hosts.size();
    unacknowledged = id;
    ++pushes;
    return true;
  }
  std::size_t last_push_bytes() const override {
    return listed * instance_bytes;
  }
  void close(std::string_view /*reason*/) override {}

  std::size_t instance_bytes = 300;
  std::size_t listed = 0;
  std::size_t pushes = 0;
  std::uint64_t unacknowledged = 0;
  api::connection_actor connection;
};
using sinks = std::vector<std::shared_ptr<measuring_sink>>;

/// The pace allows 100 complete lists per second, and 5 at once.
struct paced_service : test::naming_node {
  paced_service() : naming_node({.push_bytes_per_second = 30'000'000}) {
    start();
    publish("far", 996);
    publish("near", 4);
  }
  ~paced_service() {
    for (const auto& each : all)
      each->connection = {};
  }

  /// Sets the number of instances in one cluster.
  void publish(const std::string& cluster, std::uint16_t count) {
    auto& provider = providers[cluster];
    if (!provider)
      provider = connect(cluster, std::make_shared<test::recording_sink>());
    std::vector<naming::instance_ptr> instances;
    for (std::uint16_t port = 1; port <= count; ++port) {
      auto one = std::make_shared<naming::instance>();
      one->ip = "127.0.0.1";
      one->port = port;
      one->cluster = cluster;
      instances.push_back(std::move(one));
    }
    REQUIRE(ask<api::done>(provider, api::client_publish{{}, name, instances}));
  }

  sinks subscribe(std::size_t count, const std::string& clusters) {
    sinks out;
    while (out.size() < count) {
      const auto sink = out.emplace_back(std::make_shared<measuring_sink>());
      sink->connection = connect(std::to_string(all.size()), sink);
      all.push_back(sink);
      REQUIRE(ask<naming::service_view_ptr>(
          sink->connection, api::client_subscribe{{}, name, clusters}));
    }
    return out;
  }

  void advance(milliseconds span) {
    for (; span > 0ms; --span) {
      time.gone += 1ms;
      scheduler().advance_time(1ms);
      run();
      for (const auto& each : all)
        if (const auto id = std::exchange(each->unacknowledged, 0); id != 0)
          caf::anon_send(each->connection, api::push_answered{id, true});
    }
  }

  /// The time of the test's clock until all of them have a list of that size.
  milliseconds time_until(const sinks& group, std::size_t listed) {
    const auto began = time.gone;
    while (time.gone - began < 4s
           && !std::ranges::all_of(
               group, [&](const auto& each) { return each->listed == listed; }))
      advance(1ms);
    return time.gone - began;
  }

  const service_key name{"public", "g", "paced"};
  std::map<std::string, api::connection_actor> providers;
  sinks all;
};

} // namespace

TEST_CASE_FIXTURE(paced_service,
                  "pace: small lists of a large service are fast") {
  const auto near = subscribe(100, "near");
  advance(500ms);
  publish("near", 3);
  CHECK(time_until(near, 3) < 100ms);
}

TEST_CASE_FIXTURE(paced_service, "pace: it follows the bytes that are sent") {
  const auto group = subscribe(50, "");
  auto expected = 500ms;
  SUBCASE("instances of the usual size") {}
  SUBCASE("smaller ones") {
    expected = 130ms;
    for (const auto& each : group)
      each->instance_bytes = 75;
  }
  SUBCASE("larger ones") {
    expected = 1'960ms;
    for (const auto& each : group)
      each->instance_bytes = 1'200;
  }
  time_until(group, 1'000);
  advance(100ms);
  publish("far", 997);
  CHECK(std::chrono::abs(time_until(group, 1'001) - expected) < 30ms);
}

TEST_CASE_FIXTURE(paced_service, "pace: lists that lost an instance go first") {
  sinks near;
  sinks far;
  for (int block = 0; block < 4; ++block) {
    std::ranges::copy(subscribe(50, "far"), std::back_inserter(far));
    std::ranges::copy(subscribe(5, "near, other"), std::back_inserter(near));
  }
  advance(2'300ms);
  publish("far", 997);
  auto limit = 70ms;
  SUBCASE("at the start of a push") {}
  SUBCASE("during a push") {
    advance(800ms);
    limit += watch::paced_view_period;
  }
  publish("near", 3);
  CHECK(time_until(near, 3) < limit);
  CHECK(time_until(far, 997) < 2'100ms);
}

TEST_CASE_FIXTURE(paced_service, "pace: constant removals starve nobody") {
  const auto far = subscribe(100, "far");
  subscribe(100, "");
  advance(2'200ms);
  for (const auto& each : far)
    each->pushes = 0;
  publish("near", 100);
  for (std::uint16_t near = 99; near > 55; --near) {
    publish("near", near);
    advance(100ms);
  }
  CHECK(std::ranges::all_of(far,
                            [](const auto& each) { return each->pushes > 0; }));
}
