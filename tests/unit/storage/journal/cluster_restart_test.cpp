// Which nodes trust their journal when the nodes of a cluster start.
#include <algorithm>
#include <cstdint>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "actors/core/distro/distro_core.hpp"

using namespace muster;
using namespace muster::distro;
using namespace std::chrono_literals;

namespace {

constexpr steady_time start{10'000'000ms};
constexpr steady_time died = start - 60s;
const auto key =
    std::make_shared<const service_key>(service_key{"public", "g", "s"});

std::string connected(int number) {
  return "conn-" + std::to_string(number);
}
std::string beating(int number) {
  return "10.1.0." + std::to_string(number) + ":80#true";
}

/// Of the process that node `owner` was before.
publication_ptr earlier(const std::string& client, std::uint64_t owner,
                        std::uint64_t revision = 7) {
  auto p = std::make_shared<publication>();
  p->service = key;
  p->client_id = client;
  p->from = {revision, {node_id{owner}, owner}, false};
  naming::instance i;
  i.ip = client;
  i.port = 80;
  p->instances.push_back(
      std::make_shared<const naming::instance>(std::move(i)));
  return p;
}

/// Nodes without a network: messages are carried by hand. Boots are 1, 2, 3
/// and, after a restart, 11, 12, 13.
class nodes {
public:
  explicit nodes(std::size_t count, const distro_settings& settings = {})
      : settings_(settings), all_(count) {
    for (std::size_t i = 0; i < count; ++i)
      begin(i, 11 + i);
  }

  void begin(std::size_t i, std::uint64_t boot) {
    auto& n = all_[i];
    n.boot = boot;
    n.orders.clear();
    n.core.emplace(node_life{node_id{i + 1}, boot}, settings_, n.clock, now_);
  }
  void end(std::size_t i) { all_[i].core.reset(); }

  distro_core& operator[](std::size_t i) { return *all_[i].core; }

  /// Everybody knows who is there.
  void meet() {
    std::vector<peer> members;
    members.reserve(all_.size());
    for (std::size_t i = 0; i < all_.size(); ++i)
      members.push_back({node_id{i + 1},
                         "10.0.0." + std::to_string(i) + ":8848", all_[i].boot,
                         !all_[i].core.has_value()});
    for (std::size_t i = 0; i < all_.size(); ++i)
      if (all_[i].core)
        all_[i].core->set_members(
            std::make_shared<const ring>(node_id{i + 1}, members), now_);
  }

  void pass(milliseconds t) {
    for (const auto end = now_ + t; now_ < end; now_ += 100ms) {
      for (auto& n : all_)
        if (n.core)
          n.core->tick(now_);
      // Nobody has so much to say, unless it is the same again and again.
      for (int round = 0; round < 1'000 && carry(); ++round) {
      }
    }
  }

  bool was_reported(std::size_t i, order::what kind,
                    const std::string& client) {
    return std::ranges::any_of(all_[i].orders, [&](const order& o) {
      return o.kind == kind && o.publication->client_id == client;
    });
  }
  bool knows(std::size_t i, const std::string& client) {
    return all_[i].core->known().find({key->view(), client}) != nullptr;
  }

  /// The messages from and to this node are lost.
  std::optional<std::size_t> cut_off;

private:
  struct node {
    std::uint64_t boot = 0;
    naming::revision_clock clock;
    std::optional<distro_core> core;
    std::vector<order> orders;
  };

  bool carry() {
    bool any = false;
    for (std::size_t i = 0; i < all_.size(); ++i) {
      if (!all_[i].core)
        continue;
      auto out = all_[i].core->take_output(now_);
      std::ranges::move(out.orders, std::back_inserter(all_[i].orders));
      for (const auto& m : out.messages) {
        any = true;
        if (cut_off == i || cut_off == m.to.value - 1)
          continue;
        if (auto& to = all_[m.to.value - 1].core)
          to->receive(node_id{i + 1}, *m.body, now_);
        else
          all_[i].core->unsent(m.to, now_);
      }
    }
    return any;
  }

  distro_settings settings_;
  steady_time now_ = start;
  std::vector<node> all_;
};

} // namespace

TEST_CASE("cluster: the state of running nodes overrides a restored journal") {
  nodes all(3);
  all.meet();
  // Long enough that nobody waits for clients of earlier processes.
  all.pass(31s);
  all.end(0);
  all.meet();
  all.pass(1s);
  all.begin(0, 21);
  all[0].remember({earlier(beating(1), 1), earlier(connected(2), 1),
                   earlier(connected(3), 2)},
                  died);
  all.meet();
  all.pass(10s);
  CHECK(all[0].loaded());
  for (const std::size_t i : {0U, 1U, 2U})
    for (const auto& gone : {beating(1), connected(2), connected(3)}) {
      CHECK(!all.knows(i, gone));
      CHECK(!all.was_reported(i, order::what::apply, gone));
      CHECK(!all.was_reported(i, order::what::adopt, gone));
    }
}

TEST_CASE("cluster: a majority that returns does not revive what has ended") {
  nodes all(5);
  all.meet();
  all.pass(31s);
  for (const std::size_t i : {2U, 3U, 4U})
    all.end(i);
  all.meet();
  all.pass(35s);
  for (const std::size_t i : {2U, 3U, 4U}) {
    all.begin(i, 21 + i);
    all[i].remember({earlier(beating(1), 3), earlier(connected(2), 1)}, died);
  }
  all.meet();
  all.pass(10s);
  for (const std::size_t i : {0U, 1U, 2U, 3U, 4U})
    for (const auto& gone : {beating(1), connected(2)}) {
      CAPTURE(i);
      CHECK(all[i].loaded());
      CHECK(!all.was_reported(i, order::what::apply, gone));
    }
}

TEST_CASE("cluster: an owner that missed a deregistration gets it later") {
  nodes all(3);
  all.meet();
  all.pass(31s);
  const auto state_at = [](std::uint64_t node, std::uint64_t revision) {
    auto p = std::make_shared<publication>(*earlier(beating(1), node));
    p->from = {revision, {node_id{node}, 10 + node}, false, revision};
    return p;
  };
  all[2].changed(state_at(3, 7), start);
  all.pass(1s);
  REQUIRE(all.knows(0, beating(1)));

  all.cut_off = 2;
  const auto removal = state_at(1, 20);
  removal->instances.clear();
  removal->asked = true;
  all[0].changed(removal, start);
  all.pass(1s);
  REQUIRE(!all.knows(1, beating(1)));
  REQUIRE(all.knows(2, beating(1)));

  bool returns = false;
  SUBCASE("nothing else happens") {}
  SUBCASE("the other side finds the client unhealthy") {
    const auto silent = state_at(3, 30);
    silent->from.registered = 7;
    silent->health = naming::beat_health::sick;
    all[2].changed(silent, start);
  }
  SUBCASE("the client registers again on the other side") {
    all[2].changed(state_at(3, 30), start);
    returns = true;
  }
  all.pass(1s);
  all.cut_off.reset();
  for (int step = 0; step < 110; ++step) {
    all.pass(100ms);
    CHECK((returns || !all.knows(0, beating(1))));
    CHECK((returns || !all.knows(1, beating(1))));
  }
  for (const std::size_t i : {0U, 1U, 2U})
    CHECK(all.knows(i, beating(1)) == returns);
}

TEST_CASE("tombstones: the oldest deregistration makes room") {
  const auto removal = [](std::size_t number) {
    auto p = std::make_shared<publication>();
    p->service = key;
    p->client_id = beating(static_cast<int>(number));
    p->asked = true;
    return p;
  };
  tombstones all;
  for (std::size_t i = 0; i <= tombstones::count_max; ++i)
    all.add(removal(i));
  CHECK(!all.find(name_of(*removal(0))));
  CHECK(all.find(name_of(*removal(1))));
}

TEST_CASE("cluster: after a full restart, nodes show the journaled instances") {
  nodes all(3);
  all[0].remember({earlier(connected(1), 1), earlier(beating(1), 2)}, died);
  all[1].remember({earlier(connected(1), 1), earlier(connected(2), 3)},
                  died + 5s);
  all.meet();
  all.pass(5s);
  for (const std::size_t i : {0U, 1U, 2U}) {
    CAPTURE(i);
    CHECK(all[i].loaded());
    for (const auto& client : {connected(1), connected(2), beating(1)}) {
      CAPTURE(client);
      CHECK(all.knows(i, client));
      CHECK(all.was_reported(i, order::what::apply, client));
    }
    // Nobody has its connection: it has its time to come back.
    CHECK(all.was_reported(i, order::what::abandon, connected(1)));
  }
  // One node takes over who lives by beats.
  int takers = 0;
  for (const std::size_t i : {0U, 1U, 2U})
    takers += all.was_reported(i, order::what::adopt, beating(1)) ? 1 : 0;
  CHECK(takers == 1);
}

TEST_CASE("cluster: the journal that ends last wins") {
  nodes all(3);
  // Node 1 had been down for ten minutes when the others lost power.
  all[0].remember({earlier(connected(1), 1), earlier(connected(2), 1, 9)},
                  died - 600s);
  all[1].remember({earlier(connected(2), 2)}, died);
  all[2].remember({earlier(connected(2), 2)}, died);
  all.meet();
  all.pass(5s);
  for (const std::size_t i : {0U, 1U, 2U}) {
    CAPTURE(i);
    CHECK(all.knows(i, connected(2)));
    CHECK(!all.knows(i, connected(1)));
  }
}

TEST_CASE("cluster: that all clients had left is remembered, too") {
  nodes all(3);
  // Node 1 had been down for ten minutes when the others lost power. Meanwhile
  // its clients left.
  all[0].remember({earlier(connected(1), 1), earlier(beating(2), 1)},
                  died - 600s);
  SUBCASE("by all others") {
    all[1].remember({}, died);
    all[2].remember({}, died);
  }
  SUBCASE("by one; the other lost its disk") {
    all[2].remember({}, died);
  }
  all.meet();
  all.pass(5s);
  for (const std::size_t i : {0U, 1U, 2U}) {
    CAPTURE(i);
    CHECK(all[i].loaded());
    for (const auto& gone : {connected(1), beating(2)}) {
      CHECK(!all.knows(i, gone));
      CHECK(!all.was_reported(i, order::what::apply, gone));
    }
  }
}

TEST_CASE("cluster: journal state that spans many responses is reported once") {
  distro_settings small;
  small.message_bytes_max = 2'000;
  nodes all(2, small);
  // All in one part of the table.
  std::vector<std::string> clients;
  for (int n = 0; clients.size() < 100; ++n)
    if (bucket_of({key->view(), connected(n)}) == 7)
      clients.push_back(connected(n));
  std::vector<publication_ptr> memory;
  memory.reserve(clients.size());
  for (const auto& client : clients)
    memory.push_back(earlier(client, 1));
  all[0].remember(memory, died);
  all.meet();
  all.pass(1s);
  CHECK(all[1].loaded());
  for (const auto& client : clients)
    CHECK(all.knows(1, client));
}

TEST_CASE("cluster: a node without a journal does not override one") {
  nodes all(3);
  all[0].remember({earlier(connected(1), 1)}, died);
  // As the actor says it of a node without a journal.
  all[1].remember({}, start - std::chrono::years{50});
  all.meet();
  all.pass(5s);
  for (const std::size_t i : {0U, 1U, 2U})
    CHECK(all.knows(i, connected(1)));
}

TEST_CASE("cluster: a node without reachable peers trusts its journal") {
  nodes all(3);
  all.end(1);
  all.end(2);
  all[0].remember({earlier(connected(1), 1), earlier(beating(1), 2)}, died);
  all.meet();
  all.pass(5s);
  CHECK(all[0].loaded());
  CHECK(all.knows(0, connected(1)));
  CHECK(all.was_reported(0, order::what::adopt, beating(1)));
}

TEST_CASE("cluster: restored state is not presented as live state") {
  nodes all(2);
  // Node 1 lost its disk and serves already; node 2 remembers.
  all.end(1);
  all.meet();
  all.pass(5s);
  CHECK(all[0].loaded());
  all.begin(1, 12);
  all[1].remember({earlier(connected(1), 1)}, died);
  all.meet();
  all.pass(5s);
  CHECK(all.knows(1, connected(1)));
}
