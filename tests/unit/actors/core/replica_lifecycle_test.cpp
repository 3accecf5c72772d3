// What a node does about its replicas, given as scripts: an input, and the
// orders that follow from it.
#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/cluster/replica_lifecycle.hpp"

using namespace muster;
using cluster::replica_lifecycle;
using cluster::replica_order;
using what = replica_order::what;

namespace {

constexpr partition_id meta{0};
constexpr partition_id one{1};

std::string name_of(what todo) {
  constexpr std::array names{"load log",      "hide tables",    "show tables",
                             "ask to leave",  "ask to learn",   "forget log",
                             "forget tables", "begin log",      "start replica",
                             "end replica",   "answer at once", "offer tables"};
  return names.at(static_cast<std::size_t>(todo));
}

/// Partition 0 and another one, on a member of a cluster that founds it.
struct node {
  replica_lifecycle core;
  steady_time now{milliseconds{1'000'000}};
  std::vector<replica_order> orders;
  std::vector<std::string> remarks;
  bool usable = false;

  explicit node(bool in_cluster = true) : core({1, in_cluster}) {}

  /// What was ordered since the last time: "load log 0, load log 1".
  std::string told() {
    auto out = core.take_output();
    std::string text;
    for (const auto& o : out.orders)
      text += (text.empty() ? "" : ", ") + name_of(o.todo)
              + (o.disowned ? " disowned " : " ")
              + std::to_string(o.partition.value);
    if (!out.orders.empty())
      orders = std::move(out.orders);
    for (auto& each : out.remarks)
      remarks.push_back(std::move(each.text));
    usable = out.all_usable.value_or(usable);
    return text;
  }
  void needs(bool all, std::optional<bool> is_first_voter = true) {
    core.set_needs({all, {all}, all, is_first_voter}, now);
  }
  /// The first of the newest orders is carried out.
  std::string done() {
    const auto o = orders.at(0);
    core.done(o, now);
    return told();
  }
  std::string failed(const std::string& why = "why") {
    const auto o = orders.at(0);
    core.failed(o, {errc::unavailable, why}, now);
    return told();
  }
  std::string after(int ms) {
    now += milliseconds{ms};
    core.tick(now);
    return told();
  }
  std::string ended(partition_id p) {
    core.ended(p, "killed", now);
    return told();
  }
  std::string called(partition_id p, std::uint64_t term) {
    raft::message m;
    m.term = term_id{term};
    m.body = raft::heartbeat{};
    core.called(p, {m}, now);
    return told();
  }
  void load(partition_id p, const raft::stored_group& found) {
    core.loaded(p, found, now);
  }
  /// Both replicas run and have caught up, and readers get their tables.
  void serve() {
    needs(true);
    told();
    for (const auto p : {meta, one}) {
      load(p, {});
      core.caught_up(p, now);
    }
    core.on_proxy_ready(one);
    told();
    REQUIRE(usable);
  }
};

raft::log_position at(std::uint64_t term, std::uint64_t index) {
  return {term_id{term}, log_index{index}};
}

} // namespace

TEST_CASE("replica life: starts once all its dependencies are ready") {
  node n;
  n.needs(false);
  CHECK(n.told().empty());
  n.needs(true, std::nullopt);
  CHECK(n.told().empty());
  n.needs(true);
  CHECK(n.told() == "load log 0, load log 1");
  n.load(meta, {});
  CHECK(n.told() == "start replica 0");
  raft::stored_group found;
  found.last = log_index{7};
  n.load(one, found);
  CHECK(n.told() == "start replica 1");
  n.core.caught_up(one, n.now);
  CHECK(n.told() == "offer tables 1");
  n.core.caught_up(meta, n.now);
  CHECK(n.told().empty());
  CHECK(!n.usable);
  n.core.on_proxy_ready(one);
  n.told();
  CHECK(n.usable);
}

TEST_CASE("replica life: a standalone node starts all replicas on its own") {
  node n{false};
  n.needs(true);
  CHECK(n.told() == "start replica 0, start replica 1");
  n.core.caught_up(meta, n.now);
  n.core.caught_up(one, n.now);
  CHECK(n.told().empty());
  CHECK(n.usable);
  n.core.differs(one, "for a test", n.now);
  CHECK(n.told().empty());
  CHECK(n.remarks.back().find("no other node has") != std::string::npos);
}

TEST_CASE("replica life: a stopped replica restarts with backoff") {
  node n;
  n.serve();
  CHECK(n.ended(one) == "start replica 1");
  CHECK(n.ended(one).empty());
  CHECK(n.core.next_poll_time() == n.now + milliseconds{50});
  CHECK(n.after(49).empty());
  CHECK(n.after(1) == "start replica 1");
  CHECK(n.ended(one).empty());
  CHECK(n.after(99).empty());
  CHECK(n.after(1) == "start replica 1");
  n.now += milliseconds{10'000};
  CHECK(n.ended(one) == "start replica 1");
}

TEST_CASE("replica life: nothing starts while the stores take no writes") {
  node n;
  n.serve();
  n.core.stores_stopped();
  CHECK(n.told().empty());
  CHECK(!n.usable);
  CHECK(n.ended(meta).empty());
  CHECK(n.ended(one).empty());
  CHECK(n.after(60'000).empty());
  n.core.stores_recovered(n.now);
  CHECK(n.told() == "start replica 0, start replica 1");
  n.core.caught_up(one, n.now);
  n.told();
  CHECK(!n.usable);
  n.core.caught_up(meta, n.now);
  n.told();
  CHECK(n.usable);
}

TEST_CASE("replica life: a replica that may have lost votes needs a floor") {
  node n;
  n.needs(true, false);
  CHECK(n.told() == "load log 0, load log 1");
  n.load(one, {});
  CHECK(n.told().empty());
  CHECK(!n.core.is_bound(one));
  CHECK(n.called(one, 9).empty());
  n.core.removed(one, at(3, 40), n.now);
  CHECK(n.told() == "forget log 1");
  CHECK(n.orders[0].floor == at(3, 40));
  CHECK(n.done() == "forget tables 1");
  CHECK(n.core.is_bound(one));
  CHECK(n.done().empty());
  CHECK(n.called(one, 2).empty()); // a leader of old
  CHECK(n.called(one, 3) == "begin log 1");
  CHECK(n.done() == "start replica 1");
}

TEST_CASE("replica life: a removed replica is cleaned up in order") {
  node n;
  n.serve();
  n.core.removed(one, at(2, 30), n.now);
  CHECK(n.told() == "ask to leave 1");
  CHECK(n.failed().empty()); // the log goes on behind
  n.now += milliseconds{1'000};
  n.core.removed(one, at(2, 31), n.now);
  CHECK(n.told() == "ask to leave 1");
  CHECK(n.done() == "hide tables 1");
  CHECK(n.failed().empty());
  CHECK(n.after(500) == "hide tables 1");
  CHECK(n.done() == "answer at once 1");
  CHECK(n.after(4'999).empty());
  CHECK(n.after(1) == "end replica 1");
  CHECK(n.after(60'000).empty());
  CHECK(n.ended(one) == "forget log 1");
  CHECK(n.orders[0].floor == at(2, 31));
  CHECK(n.done() == "forget tables 1");
  CHECK(n.failed().empty());
  CHECK(n.after(500) == "forget tables 1");
  CHECK(n.done().empty());
  CHECK(n.usable);
  CHECK(!n.core.next_poll_time());
  // By itself it never comes back.
  n.core.stores_stopped();
  n.core.stores_recovered(n.now);
  n.needs(true);
  CHECK(n.after(1'000'000).empty());
  CHECK(n.called(one, 4) == "begin log 1");
}

TEST_CASE("replica life: a replica whose rows differ is rebuilt") {
  node n;
  n.serve();
  n.core.differs(one, "for a test", n.now);
  CHECK(n.told() == "hide tables disowned 1");
  CHECK(n.core.is_rebuilding(one));
  n.core.differs(one, "said again", n.now);
  CHECK(n.told().empty());
  CHECK(n.done() == "ask to learn 1");
  CHECK(n.failed("others need it").empty());
  const auto remarks = n.remarks.size();
  CHECK(n.after(500) == "ask to learn 1");
  CHECK(n.failed("others need it").empty());
  CHECK(n.remarks.size() == remarks); // said once
  n.core.caught_up(one, n.now);
  CHECK(n.told().empty()); // with the wrong rows
  CHECK(n.after(500) == "ask to learn 1");
  n.core.on_rebuild_accepted(one, at(5, 50), n.now);
  CHECK(n.told() == "answer at once 1");
  CHECK(n.after(5'000) == "end replica 1");
  CHECK(n.ended(one) == "forget log disowned 1");
  CHECK(n.done() == "forget tables 1");
  CHECK(n.done().empty());
  CHECK(n.usable);
  CHECK(n.called(one, 5) == "begin log 1");
  CHECK(n.done() == "start replica 1");
  CHECK(n.core.is_rebuilding(one));
  n.core.caught_up(one, n.now);
  CHECK(n.told() == "offer tables 1");
  CHECK(!n.core.is_rebuilding(one));
}

TEST_CASE("replica life: partition 0 is hidden, and shown again") {
  node n;
  n.serve();
  n.core.differs(meta, "for a test", n.now);
  CHECK(n.told() == "hide tables disowned 0");
  CHECK(n.done() == "ask to learn 0");
  CHECK(!n.usable);
  n.core.on_rebuild_accepted(meta, at(5, 50), n.now);
  CHECK(n.told() == "answer at once 0");
  CHECK(n.after(50) == "end replica 0");
  CHECK(n.ended(meta) == "forget log disowned 0");
  CHECK(n.done() == "forget tables 0");
  CHECK(n.done().empty());
  CHECK(n.called(meta, 5) == "begin log 0");
  CHECK(n.done() == "start replica 0");
  n.core.caught_up(meta, n.now);
  CHECK(n.told() == "show tables 0");
  CHECK(n.failed().empty());
  CHECK(n.after(500) == "show tables 0");
  CHECK(!n.usable);
  CHECK(n.done().empty());
  CHECK(n.usable);
  CHECK(!n.core.is_rebuilding(meta));
}

TEST_CASE(
    "replica life: other nodes serve what waits to be rebuilt, also after "
    "the disk was full") {
  node n;
  n.serve();
  n.core.differs(one, "for a test", n.now);
  n.told();
  CHECK(n.done() == "ask to learn 1");
  CHECK(n.failed().empty());
  n.core.stores_stopped();
  n.told();
  CHECK(!n.usable);
  n.ended(meta);
  n.ended(one);
  n.core.stores_recovered(n.now);
  CHECK(n.told() == "start replica 0, start replica 1");
  n.core.caught_up(one, n.now);
  n.core.caught_up(meta, n.now);
  n.told();
  CHECK(n.core.is_rebuilding(one));
  CHECK(n.usable);
  // The same while its successor learns.
  n.after(500);
  n.core.on_rebuild_accepted(one, at(5, 50), n.now);
  n.told();
  n.after(5'000);
  n.ended(one);
  n.done();
  n.done();
  n.called(one, 5);
  REQUIRE(n.done() == "start replica 1");
  n.core.stores_stopped();
  n.told();
  n.ended(meta);
  n.ended(one);
  n.core.stores_recovered(n.now);
  CHECK(n.after(50) == "start replica 0, start replica 1");
  n.core.caught_up(meta, n.now);
  n.told();
  CHECK(n.core.is_rebuilding(one));
  CHECK(n.usable);
}

TEST_CASE("replica life: a rebuild ends when the group removes the node") {
  const auto begin = [](node& n) {
    n.serve();
    n.core.differs(one, "for a test", n.now);
    n.told();
    REQUIRE(n.done() == "ask to learn 1");
  };
  const auto go = [](node& n) {
    n.told();
    n.after(5'000);
    REQUIRE(n.ended(one) == "forget log disowned 1");
    REQUIRE(n.core.is_rebuilding(one));
  };
  SUBCASE("notified while the replica is asked to make way") {
    node n;
    begin(n);
    n.core.removed(one, at(5, 51), n.now);
    n.core.on_rebuild_accepted(one, at(5, 50), n.now);
    go(n);
    n.done();
    CHECK(!n.core.is_rebuilding(one));
  }
  SUBCASE("notified after the log is deleted") {
    node n;
    begin(n);
    n.core.on_rebuild_accepted(one, at(5, 50), n.now);
    go(n);
    n.done();
    n.core.removed(one, at(5, 49), n.now); // of an earlier time
    CHECK(n.core.is_rebuilding(one));
    n.core.removed(one, at(5, 51), n.now);
    CHECK(!n.core.is_rebuilding(one));
  }
  SUBCASE("never notified") {
    node n;
    begin(n);
    n.core.on_rebuild_accepted(one, at(5, 50), n.now);
    go(n);
    n.done();
    n.done();
    CHECK(n.core.is_rebuilding(one));
    REQUIRE(n.core.next_poll_time());
    n.now = *n.core.next_poll_time();
    n.core.tick(n.now);
    CHECK(!n.core.is_rebuilding(one));
    CHECK(!n.core.next_poll_time());
  }
}

TEST_CASE("replica life: a successor waits for the old replica's last "
          "message") {
  node n;
  n.serve();
  n.core.removed(one, at(2, 30), n.now);
  CHECK(n.told() == "ask to leave 1");
  const auto asked = n.orders[0];
  CHECK(n.ended(one).empty());
  n.core.done(asked, n.now); // it had promised to stand still
  CHECK(n.told() == "hide tables 1");
  CHECK(n.done() == "forget log 1");
}
