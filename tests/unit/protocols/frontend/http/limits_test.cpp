// Limits of the HTTP listener: which requests are refused, how and when.
#include <doctest/doctest.h>

#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "protocols/frontend/pipeline/traffic_control.hpp"
#include "tests/harness/support/account_tables.hpp"
#include "tests/harness/support/http2_client.hpp"
#include "tests/harness/support/stepped_clock.hpp"
#include "tests/unit/protocols/frontend/http/fixture.hpp"

using namespace muster;
using namespace muster::test;
using namespace std::chrono_literals;

namespace {

constexpr std::string_view names[] = {"Counted"};

struct limited_server {
  explicit limited_server(common::traffic_limits limits,
                          http::server_settings s = patient())
      : traffic(std::make_shared<common::traffic_control>(limits, names, time)),
        server(with(std::move(s), traffic)) {}

  /// A client that waits is not to be taken for a slow one.
  static http::server_settings patient() {
    auto s = running_server::quick_settings();
    s.limits = {};
    return s;
  }
  static http::server_settings
  with(http::server_settings s,
       std::shared_ptr<common::traffic_control> traffic) {
    s.traffic = std::move(traffic);
    return s;
  }
  bool delaying(std::size_t n) const {
    return eventually([&] { return traffic->delayed().in_use() == n; });
  }

  stepped_clock time;
  std::shared_ptr<common::traffic_control> traffic;
  running_server server;
};

/// Refusals go out at once.
common::traffic_limits quick() {
  return {.refusal_delay = 0ms};
}

common::traffic_rules one_an_hour() {
  common::traffic_rules rules;
  rules.points["Counted"] = {{1, 1h}};
  return rules;
}

constexpr std::string_view counted = "GET /counted HTTP/1.1\r\nHost: t\r\n\r\n";

} // namespace

TEST_CASE("HTTP limits: request rate per address") {
  auto limits = quick();
  limits.address_requests = 2;
  limited_server s(limits);
  auto c = s.server.client();
  CHECK(c.get("/counted").status == 200);
  CHECK(c.get("/guarded").status == 200);
  const auto third = c.get("/counted");
  CHECK(third.status == 429);
  CHECK(third.has("Retry-After: 1\r\n"));
  CHECK(third.body.contains("tps of this address over limit :2"));
  CHECK(c.get("/fixed").status == 200); // as a probe is
  s.time.pass(500ms);
  CHECK(c.get("/counted").status == 200);
  CHECK(s.server.metrics->text().contains(
      R"(muster_http_refused_total{reason="429"} 1)"));
}

TEST_CASE("HTTP limits: a global rule applies until it is removed") {
  limited_server s(quick());
  auto c = s.server.client();
  s.traffic->apply(one_an_hour());
  CHECK(c.get("/counted").status == 200);
  const auto second = s.server.client().get("/counted");
  CHECK(second.status == 429);
  CHECK(second.has("Retry-After: 3600\r\n"));
  CHECK(c.get("/guarded").status == 200);
  s.traffic->apply({});
  CHECK(c.get("/counted").status == 200);
}

TEST_CASE("HTTP limits: request rate per user, and unauthenticated callers") {
  account_tables accounts;
  accounts.put_user_who_may("ann", "item/1*", "r");
  accounts.put_user_who_may("bob", "item/1*", "r");
  auto limits = quick();
  limits.user_requests = 1;
  auto settings = limited_server::patient();
  settings.auth.open = true;
  limited_server s(limits, settings);
  s.server.node.table_snapshot = [&] { return accounts.table_snapshot(); };
  s.traffic->apply(one_an_hour());
  auto c = s.server.client();
  const auto status = [&](std::string_view target, const std::string& user) {
    c.send("GET " + std::string(target)
           + "?item=1 HTTP/1.1\r\nHost: t\r\nAuthorization: Bearer "
           + accounts.token_of(user, system_clock().wall()) + "\r\n\r\n");
    return c.read().status;
  };
  CHECK(c.get("/counted?item=1").status == 401); // takes nobody's place
  CHECK(status("/counted", "ann") == 200);
  CHECK(status("/guarded", "ann") == 429);
  CHECK(status("/guarded", "bob") == 200);
}

TEST_CASE("HTTP limits: a delayed refusal blocks no thread") {
  common::traffic_limits limits;
  limits.refusal_delay = 1h;
  limits.delayed_max = 1;
  limited_server s(limits);
  s.traffic->apply(one_an_hour());
  auto first = s.server.client();
  // What was asked before is answered before.
  first.send(std::string(counted) + std::string(counted));
  CHECK(first.read().status == 200);
  REQUIRE(s.delaying(1));
  // Beyond the bound it goes out at once; others are served.
  auto second = s.server.client();
  CHECK(second.get("/counted").status == 429);
  CHECK(second.get("/fixed").status == 200);
  // A client that disconnects ends the delay.
  first.close();
  CHECK(s.delaying(0));
  {
    http2_client third(s.server.port());
    third.request({{":method", "GET"},
                   {":scheme", "http"},
                   {":path", "/counted"},
                   {":authority", "t"}});
    CHECK(eventually([&] {
      third.step();
      return s.traffic->delayed().in_use() == 1;
    }));
  }
  CHECK(s.delaying(0));
  // Nor does a server that stops.
  auto last = s.server.client();
  last.send(counted);
  REQUIRE(s.delaying(1));
  s.server.server->stop(0ms);
  CHECK(s.delaying(0));
}

TEST_CASE("HTTP limits: the number of held requests") {
  limited_server s(quick());
  common::traffic_rules rules;
  rules.clients_max = 1;
  s.traffic->apply(rules);
  auto first = s.server.client();
  first.send("GET /hold HTTP/1.1\r\nHost: t\r\n\r\n");
  REQUIRE(eventually([] { return what_was_seen().holding == 1; }));
  auto second = s.server.client();
  CHECK(second.get("/hold?ms=1").status == 429);
  CHECK(second.get("/fixed").status == 200);
  first.close();
  CHECK(eventually([&] { return second.get("/hold?ms=1").status == 200; }));
}

TEST_CASE("HTTP limits: connections of one address") {
  auto settings = limited_server::patient();
  settings.limits.connections_per_ip_max = 1;
  limited_server s({}, settings);
  auto first = s.server.client();
  CHECK(first.get("/fixed").status == 200);
  CHECK(s.server.client().read().status == 503);
  common::traffic_rules rules;
  rules.watched = {"127.0.0.1"};
  s.traffic->apply(rules);
  CHECK(s.server.client().get("/fixed").status == 200);
}
