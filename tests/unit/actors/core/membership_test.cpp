#include <doctest/doctest.h>

#include "actors/core/base/error_reason.hpp"
#include "actors/core/cluster/membership_core.hpp"

using namespace muster;
using namespace muster::cluster;
using namespace std::chrono_literals;

namespace {

constexpr wall_time start{std::chrono::seconds{1'000}};

member at(std::uint16_t port) {
  return {
      .id = id_of("127.0.0.1", port), .host = "127.0.0.1", .http_port = port};
}

struct three {
  node_id self = at(3).id;
  node_id other = at(1).id;
  membership_core core{self, {at(3), at(1), at(2)}, 3, start};
  member_list_ptr last = core.take_change();
  wall_time now = start;

  void heard(const member_facts& facts) {
    core.heard(other, facts, now += 1s);
    if (auto changed = core.take_change())
      last = changed;
  }
  void missed() {
    core.missed(other, now += 1s);
    if (auto changed = core.take_change())
      last = changed;
  }
  member_state state() const { return last->find(other)->state; }
};

} // namespace

TEST_CASE("membership: ids follow from addresses") {
  CHECK(id_of("127.0.0.1", 1) == id_of("127.0.0.1", 1));
  CHECK(id_of("127.0.0.1", 1) != id_of("127.0.0.1", 2));
  CHECK(id_of("127.0.0.1", 1) != id_of("127.0.0.2", 1));
  // ":8848" by FNV-1a as published, computed elsewhere.
  CHECK(id_of("", 8848).value == 0xc9683411aaa8ac11U);
}

TEST_CASE("membership: one order on all nodes, and the node itself in it") {
  three m;
  REQUIRE(m.last->all.size() == 3);
  CHECK(m.last->all[0].http_port == 1);
  CHECK(m.last->all[2].http_port == 3);
  CHECK(m.last->own().id == m.self);
  CHECK(m.last->version == 1);
  CHECK(m.state() == member_state::starting);
}

TEST_CASE("membership: heard, missed, down, heard again") {
  three m;
  m.heard({.boot = 7, .version = "1.2", .zone = "z", .serving = false});
  CHECK(m.state() == member_state::starting);
  m.heard({.boot = 7, .version = "1.2", .zone = "z", .serving = true});
  CHECK(m.state() == member_state::up);
  CHECK(m.last->find(m.other)->zone == "z");
  const auto up_since = m.last->find(m.other)->changed;
  m.heard({.boot = 7, .version = "1.2", .zone = "z", .serving = true});
  CHECK(m.core.take_change() == nullptr);
  CHECK(m.last->find(m.other)->changed == up_since);
  m.missed();
  CHECK(m.state() == member_state::suspicious);
  m.missed();
  CHECK(m.state() == member_state::suspicious);
  CHECK(m.last->find(m.other)->failures == 2);
  m.missed();
  CHECK(m.state() == member_state::down);
  const auto version = m.last->version;
  m.missed();
  CHECK(m.last->version == version);
  m.heard({.boot = 8, .serving = true});
  CHECK(m.state() == member_state::up);
  CHECK(m.last->find(m.other)->boot == 8);
  CHECK(m.last->find(m.other)->failures == 0);
}

TEST_CASE("membership: one never seen starts, until it counts as down") {
  three m;
  m.missed();
  CHECK(m.state() == member_state::starting);
  m.missed();
  m.missed();
  CHECK(m.state() == member_state::down);
}

TEST_CASE("membership: one that drains says so; strangers change nothing") {
  three m;
  m.heard({.boot = 7, .serving = false, .draining = true});
  CHECK(m.state() == member_state::draining);
  m.core.heard(node_id{99}, {.boot = 1}, start);
  m.core.missed(node_id{99}, start);
  m.core.missed(m.self, start);
  CHECK(m.core.take_change() == nullptr);
}

TEST_CASE("membership: what a member would skip has to wait for it") {
  three m;
  const auto may = [&](std::uint32_t set) {
    const auto done = check_all_apply(*m.last, set);
    return done ? errc::ok : done.error().code;
  };
  m.core.missed(at(2).id, start);
  m.core.missed(at(2).id, start);
  CHECK(may(2) == errc::unavailable); // two were not heard of
  m.core.missed(at(2).id, start);     // down
  m.heard({.boot = 7, .version = "0.1", .serving = true, .command_set = 1});
  CHECK(may(2) == errc::failed_precondition);
  CHECK(check_all_apply(*m.last, 2).error().message
        == "member 127.0.0.1:1 runs version 0.1, which does not support this "
           "write: update it first");
  m.heard({.boot = 8, .serving = true}); // says nothing of it
  CHECK(may(1) == errc::ok);
  CHECK(may(2) == errc::failed_precondition);
  m.heard({.boot = 9, .serving = true, .command_set = 2});
  CHECK(may(2) == errc::ok);
  CHECK(may(3) == errc::failed_precondition);
  CHECK(check_all_apply(*alone(at(3)), 9));
}

TEST_CASE("membership: a recorded set also waits for a member that is down") {
  member_list members;
  auto& other = members.all.emplace_back();
  other.id = node_id{2};
  other.state = member_state::down;
  CHECK(check_all_apply(members, 9)); // its version is not known
  other.command_set = 7;
  CHECK(check_all_apply(members, 8));
  const auto refused = check_all_apply(members, 9);
  REQUIRE(!refused);
  CHECK(refused.error().reason == error_reason::member_too_old);
  other.command_set = 9;
  CHECK(check_all_apply(members, 9));
}

TEST_CASE("membership: a presumed command set applies until one is reported") {
  three m;
  const auto presume = [&](std::uint32_t first, std::uint32_t second) {
    std::vector all{at(1), at(2), at(3)};
    all[0].command_set = first;
    all[1].command_set = second;
    m.core.set_members(all, start);
    if (auto changed = m.core.take_change())
      m.last = changed;
  };
  const auto code = [&](std::uint32_t set) {
    const auto done = check_all_apply(*m.last, set);
    return done ? errc::ok : done.error().code;
  };
  presume(6, 6);
  CHECK(code(6) == errc::ok);
  CHECK(code(7) == errc::unavailable);
  m.core.heard(at(2).id, {.boot = 7, .command_set = 1}, start);
  presume(6, 6);
  CHECK(code(6) == errc::failed_precondition);
  // A leader ignores `unavailable`, so that must not hide an old member.
  presume(0, 6);
  CHECK(code(6) == errc::failed_precondition);
}
