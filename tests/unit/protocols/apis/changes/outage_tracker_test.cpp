#include "protocols/apis/changes/outage_tracker.hpp"

#include <doctest/doctest.h>

using namespace muster;
using changes::outage_tracker;
using std::chrono::seconds;

namespace {

service_key shop() {
  return {"public", "G", "shop"};
}

steady_time at(int second) {
  return steady_time{} + seconds{second};
}

} // namespace

TEST_CASE("outages: only a service that was healthy can be lost") {
  outage_tracker tracker;
  tracker.observe(shop(), false, at(0));
  CHECK(tracker.due(at(100), 10).empty());
  tracker.observe(shop(), true, at(100));
  tracker.observe(shop(), false, at(101));
  tracker.observe(shop(), false, at(110));
  CHECK(tracker.due(at(115), 10).empty());
  CHECK(tracker.due(at(116), 10).size() == 1);
  tracker.mark_announced(shop());
  tracker.observe(shop(), false, at(117));
  CHECK(tracker.due(at(200), 10).empty());
}

TEST_CASE("outages: a recovery or a new leader restarts the grace period") {
  outage_tracker tracker;
  for (const int second : {0, 10}) {
    tracker.observe(shop(), true, at(second));
    tracker.observe(shop(), false, at(second));
  }
  CHECK(tracker.due(at(24), 10).empty());
  tracker.restart_grace(at(24));
  CHECK(tracker.due(at(38), 10).empty());
  tracker.forget_old(at(39));
  CHECK(tracker.due(at(39), 10).size() == 1);
  tracker.forget_old(at(1'000));
  CHECK(tracker.due(at(1'000), 10).empty());
}
