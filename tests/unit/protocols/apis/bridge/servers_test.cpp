// Which servers of the old system a bridge believes, and how fast it asks.
#include "protocols/apis/bridge/rules/servers.hpp"

#include <vector>

#include <doctest/doctest.h>

#include "protocols/outbound/remote/pacer.hpp"

using namespace muster;
using namespace muster::bridge;
using muster::remote::request_pacer;

namespace {

struct three_servers {
  using flags = std::vector<bool>;
  const server_report healthy{{"a", "b", "c"}, true, {{"web", "2"}}};
  std::vector<result<server_report>> reports{healthy, healthy, healthy};
  server_judge servers{3, {}};

  flags usable() {
    servers.judge(reports, true);
    return servers.usable();
  }
};

} // namespace

TEST_CASE_FIXTURE(three_servers, "a sick server is left until it recovers") {
  REQUIRE(usable() == flags{true, true, true});
  SUBCASE("failing") {
    reports[0] = fail(errc::unavailable, "500");
  }
  SUBCASE("cut off") {
    reports[0]->reaches_majority = false;
  }
  SUBCASE("in a cluster of its own") {
    reports[0]->members = {"a"};
  }
  SUBCASE("slow") {
    reports[0]->took = milliseconds{3'000};
  }
  SUBCASE("empty") {
    reports[0]->contents.clear();
    CHECK(usable() == flags{true, true, true});
    CHECK(servers.has_suspect());
  }
  CHECK(usable() == flags{false, true, true});
  CHECK(!servers.verdicts()[0].reason.empty());
  reports[0] = healthy;
  CHECK(usable() == flags{true, true, true});
}

TEST_CASE_FIXTURE(three_servers, "a new leader starts with the majority") {
  reports[0]->contents.clear();
  CHECK(usable() == flags{false, true, true});
  CHECK(servers.verdicts()[0].reason.empty());
}

TEST_CASE_FIXTURE(three_servers, "a server that lags is not left") {
  usable();
  for (int count = 3; count < 8; ++count) {
    reports[0]->contents["web"] = reports[1]->contents["web"];
    reports[1]->contents["web"] = std::to_string(count);
    reports[2] = reports[1];
    CHECK(usable() == flags{true, true, true});
  }
}

TEST_CASE_FIXTURE(three_servers, "a server that is cut off has no vote") {
  reports[0]->reaches_majority = false;
  reports[1]->contents["web"] = "3";
  for (int round = 0; round < 3; ++round)
    CHECK(usable() == flags{false, true, true});
}

TEST_CASE_FIXTURE(three_servers, "another system is never a substitute") {
  reports[0]->members = {"staging"};
  CHECK(usable() == flags{false, true, true});
  reports[1] = reports[2] = fail(errc::unavailable, "down");
  CHECK(usable() == flags{false, true, true});
  reports[0] = reports[1];
  CHECK(usable() == flags{false, true, true});
  CHECK(servers.identity() == healthy.members);
}

TEST_CASE_FIXTURE(three_servers, "the identity follows replaced members") {
  usable();
  for (const auto& members :
       {system_identity{"b", "c", "d"}, system_identity{"d", "e", "f"}}) {
    for (auto& report : reports)
      report->members = members;
    CHECK(usable() == flags{true, true, true});
    CHECK(servers.identity() == members);
  }
}

TEST_CASE("a standalone server may move, but not become a cluster") {
  server_judge servers(1, {"a"});
  const auto accepts = [&servers](system_identity members) {
    servers.judge({server_report{std::move(members)}}, false);
    return bool{servers.usable().front()};
  };
  CHECK(!accepts({"b"}));
  servers.follow_moves();
  CHECK(accepts({"b"}));
  CHECK(!accepts({"c", "d"}));
}

TEST_CASE("reads slow down with the old system, and writes do not") {
  request_pacer pacer;
  steady_time now{milliseconds{10'000}};
  const auto admitted_in_a_second = [&](bool is_read) {
    now += milliseconds{2'000};
    int count = 0;
    while (pacer.admit(now, is_read) < now + milliseconds{1'000})
      ++count;
    return count - request_pacer::burst;
  };
  CHECK(admitted_in_a_second(true) <= 500);
  for (int second = 0; second < 3; ++second)
    pacer.note_response(now += milliseconds{1'000}, milliseconds{5}, true);
  CHECK(pacer.has_slowed());
  CHECK(admitted_in_a_second(true) < 0);
  CHECK(admitted_in_a_second(false) > 450);
  for (int response = 0; response < 100; ++response)
    pacer.note_response(now, milliseconds{5}, false);
  CHECK(!pacer.has_slowed());
  CHECK(admitted_in_a_second(true) > 450);
}
