// What one address, one user and all together may ask, and how many may stay.
#include <doctest/doctest.h>

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "protocols/base/metrics/metrics.hpp"
#include "protocols/frontend/pipeline/traffic_control.hpp"
#include "tests/harness/support/stepped_clock.hpp"

using namespace muster;
using namespace muster::common;

namespace {

constexpr permission reading{scope::open, action::read, resource::config};
constexpr permission nothing = always_public;
constexpr std::string_view names[] = {"Read", "Write"};

access::caller user(std::string name) {
  access::principal who;
  who.name = std::move(name);
  return {.who = std::make_shared<const access::principal>(std::move(who)),
          .from = {}};
}

struct control {
  explicit control(const traffic_limits& limits)
      : all(std::make_shared<traffic_control>(limits, names, time)) {}
  bool arrives(std::string_view address, const permission& needs = reading) {
    return !all->arrive("Read", needs, address);
  }
  bool goes_on(std::string_view point, const access::caller& who = {},
               const permission& needs = reading) {
    return !all->go_on(point, needs, who);
  }
  std::string figures() const {
    metrics_registry registry;
    registry.add(all);
    return registry.text();
  }

  test::stepped_clock time;
  std::shared_ptr<traffic_control> all;
};

traffic_rules only(const std::string& point, const point_rule& rule) {
  traffic_rules out;
  out.points[point] = rule;
  return out;
}

constexpr rate one_a_minute{1, std::chrono::minutes{1}};

} // namespace

TEST_CASE("limits: none unless somebody sets one") {
  control c({});
  CHECK_FALSE(c.all->limits_requests());
  for (int i = 0; i < 1000; ++i) {
    CHECK(c.arrives("10.0.0.1"));
    CHECK(c.goes_on("Read", user("ann")));
  }
  CHECK(c.figures().empty());
}

TEST_CASE("limits: each address has its own") {
  control c({.address_requests = 2});
  CHECK(c.all->limits_requests());
  CHECK(c.arrives("10.0.0.1"));
  CHECK(c.arrives("::ffff:10.0.0.1"));
  CHECK_FALSE(c.arrives("10.0.0.1"));
  CHECK(c.arrives("10.0.0.2"));
  // Probes and logins are exempt.
  CHECK(c.arrives("10.0.0.1", nothing));
  CHECK(c.arrives("10.0.0.1", {scope::metrics, action::read}));
  c.time.pass(milliseconds{500});
  CHECK(c.arrives("10.0.0.1"));
  const auto over = c.all->arrive("Read", reading, "10.0.0.1");
  REQUIRE(over);
  CHECK(over->message == "tps of this address over limit :2");
  CHECK(over->wait == milliseconds{500});
  CHECK(c.figures().contains(
      R"(muster_limits_refused_total{point="Read",kind="address"} 2)"));
}

TEST_CASE("limits: each user has its own, wherever it comes from") {
  control c({.address_requests = 1, .user_requests = 1});
  CHECK(c.goes_on("Read", user("ann")));
  CHECK_FALSE(c.goes_on("Write", user("ann")));
  CHECK(c.goes_on("Read", user("bob")));
  // An address may be called as a user is.
  CHECK(c.arrives("ann"));
  // Who is nobody in particular has no limit of that kind.
  for (int i = 0; i < 3; ++i)
    CHECK(c.goes_on("Read", {.who = access::anybody(), .from = {}}));
  const auto told = c.figures();
  CHECK(told.contains(R"({point="Write",kind="user"} 1)"));
  CHECK_FALSE(told.contains("ann"));
}

TEST_CASE("limits: a rule is for all of a point together") {
  control c({});
  c.all->apply(only("Read", {one_a_minute}));
  CHECK(c.all->limits_requests());
  CHECK(c.goes_on("Read", user("ann"), nothing));
  CHECK_FALSE(c.goes_on("Read", user("bob"), nothing));
  CHECK(c.goes_on("Write"));
  CHECK(c.goes_on("Another"));
  SUBCASE("the same one, read again, goes on counting") {
    auto more = only("Read", {one_a_minute});
    more.points["Write"] = {one_a_minute};
    c.all->apply(std::move(more));
    CHECK_FALSE(c.goes_on("Read"));
    CHECK(c.goes_on("Write"));
    CHECK_FALSE(c.goes_on("Write"));
  }
  SUBCASE("a different rule resets the count") {
    c.all->apply(only("Read", {{2, std::chrono::minutes{1}}}));
    CHECK(c.goes_on("Read"));
    CHECK(c.goes_on("Read"));
    CHECK_FALSE(c.goes_on("Read"));
  }
  SUBCASE("it ends with its file") {
    c.all->apply({});
    CHECK_FALSE(c.all->limits_requests());
    CHECK(c.goes_on("Read"));
  }
  SUBCASE("one that monitors refuses nothing") {
    c.all->apply(only("Read", {one_a_minute, true}));
    for (int i = 0; i < 4; ++i)
      CHECK(c.goes_on("Read"));
    CHECK(c.figures().contains(
        R"(muster_limits_monitored_total{point="Read",kind="point"} 3)"));
  }
}

TEST_CASE("limits: unauthenticated requests do not use the global quota") {
  control c({.address_requests = 1});
  c.all->apply(only("Read", {one_a_minute}));
  CHECK(c.arrives("10.0.0.1")); // and is refused: who is that?
  CHECK(c.goes_on("Read"));
}

TEST_CASE("limits: the total number of clients") {
  control c({});
  traffic_rules rules;
  rules.clients_max = 2;
  auto before = c.all->hold();
  c.all->apply(rules);
  auto second = c.all->connect("10.0.0.1");
  REQUIRE(second);
  const auto third = c.all->connect("10.0.0.2");
  REQUIRE_FALSE(third);
  CHECK(third.error().code == errc::resource_exhausted);
  CHECK(third.error().message == "connections over limit :2");
  CHECK_FALSE(c.all->hold());
  before = fail(errc::cancelled, "it has gone");
  CHECK(c.all->hold());
  c.all->apply({});
  const auto more = c.all->connect("10.0.0.2");
  CHECK(more);
}

TEST_CASE("limits: connections per address, with exceptions") {
  control c({.address_connections = 1});
  auto first = std::make_optional(c.all->connect("10.0.0.1"));
  REQUIRE(*first);
  CHECK_FALSE(c.all->connect("10.0.0.1"));
  const auto other = c.all->connect("10.0.0.2");
  CHECK(other);
  traffic_rules rules;
  rules.watched = {"10.0.0.1"};
  c.all->apply(rules);
  auto second = std::make_optional(c.all->connect("10.0.0.1"));
  CHECK(*second);
  c.all->apply({});
  first.reset();
  CHECK_FALSE(c.all->connect("10.0.0.1"));
  second.reset();
  CHECK(c.all->connect("10.0.0.1"));
  const auto told = c.figures();
  CHECK(told.contains(R"(refused_total{point="Connection",kind="address"} 2)"));
  CHECK(
      told.contains(R"(monitored_total{point="Connection",kind="address"} 1)"));
}
