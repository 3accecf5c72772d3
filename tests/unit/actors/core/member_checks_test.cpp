// Which processes may act as a member, and what operators are warned of.
#include <doctest/doctest.h>

#include <chrono>
#include <string>
#include <vector>

#include "actors/core/cluster/admission.hpp"
#include "actors/core/cluster/directory_age.hpp"
#include "actors/core/cluster/peer_checks.hpp"
#include "actors/core/cluster/rebalance.hpp"

using namespace muster;
using namespace std::chrono_literals;

namespace {
namespace member_checks {

using cluster::refusal_cause;

pb::PeerHello hello(std::uint64_t node, bool is_strict) {
  pb::PeerHello out;
  out.set_from(node);
  out.set_boot(1);
  out.set_incarnation("disk");
  out.mutable_address()->set_host("n" + std::to_string(node));
  out.mutable_address()->set_http_port(8848);
  cluster::advance_age(*out.mutable_age(), 1);
  auto& security = *out.mutable_security();
  *(is_strict ? security.add_enforced() : security.add_open()) = "strict";
  return out;
}

/// Node 1, which is strict and has node 2 in its record.
struct receiver {
  receiver() {
    auto& entry = *record.add_members();
    entry.set_node(2);
    *entry.mutable_address() = hello(2, true).address();
  }
  void accept(const pb::PeerHello& theirs) {
    cluster::note_age(known, theirs);
    cluster::note_security(known, theirs);
  }
  refusal_cause check(const pb::PeerHello& theirs,
                      std::uint64_t connected_boot = 0) const {
    const auto refusal =
        cluster::check_process(theirs, own, {&record, &known, connected_boot});
    return refusal ? refusal->cause : refusal_cause::none;
  }

  pb::PeerHello own = hello(1, true);
  pb::MembershipRecord record;
  pb::KnownDirectories known;
};

cluster::member_list members(std::uint64_t count) {
  cluster::member_list out{.self = node_id{1}, .all = {}};
  for (std::uint64_t n = 1; n <= count; ++n)
    out.all.push_back({.id = node_id{n},
                       .host = "n" + std::to_string(n),
                       .state = cluster::member_state::up});
  return out;
}

std::string text_of(const std::vector<cluster::member_warning>& warnings) {
  std::string out;
  for (const auto& each : warnings)
    out += each.code + ": " + each.message + "\n";
  return out;
}

std::vector<node_id> first_nodes(std::uint64_t count) {
  std::vector<node_id> out;
  for (std::uint64_t n = 1; n <= count; ++n)
    out.emplace_back(n);
  return out;
}

TEST_CASE("a version that lacks the active command set is refused") {
  auto own = member_checks::hello(1, true);
  auto theirs = member_checks::hello(2, true);
  theirs.set_command_set(8);
  CHECK(!cluster::check_process(theirs, own, {}));
  own.set_active_command_set(9);
  const auto refusal = cluster::check_process(theirs, own, {});
  REQUIRE(refusal);
  cluster::refusal_watch watch;
  watch.refused(*refusal, {});
  CHECK(watch.warnings({}).at(0).code == "member_version_refused");
  theirs.set_command_set(9);
  CHECK(!cluster::check_process(theirs, own, {}));
}

TEST_CASE("member checks: a second process is refused while the first runs") {
  receiver at;
  auto original = hello(2, true);
  auto clone = original;
  clone.set_boot(2);
  cluster::advance_age(*clone.mutable_age(), 2);
  at.accept(original);
  CHECK(at.check(original, 1) == refusal_cause::none);
  CHECK(at.check(clone, 1) == refusal_cause::second_process);
  CHECK_MESSAGE(at.check(clone) == refusal_cause::none, "a restart");

  cluster::advance_age(*original.mutable_age(), 1);
  at.accept(original);
  CHECK(at.check(clone) == refusal_cause::outdated_copy);
  CHECK_MESSAGE(at.check(clone, 1) == refusal_cause::second_process,
                "nobody is advised to remove the real member");
}

TEST_CASE("member checks: security settings cannot get weaker by accident") {
  receiver at;
  auto weak = hello(2, false);
  SUBCASE("a node that was just added") {
    CHECK(at.check(weak) == refusal_cause::weaker_security);
    weak.clear_security();
    CHECK_MESSAGE(at.check(weak) == refusal_cause::none, "a released version");
  }
  SUBCASE("a member that is older than this node") {
    at.record.mutable_members(0)->set_incarnation("disk");
    CHECK(at.check(weak) == refusal_cause::none);
  }
  SUBCASE("a member that has not been made strict yet") {
    at.accept(weak);
    CHECK(at.check(weak) == refusal_cause::none);
    CHECK(text_of(cluster::security_warnings(members(2), at.own.security(),
                                             at.known))
              .starts_with("security_settings_differ: member n2:8848"));
  }
  SUBCASE("a member that was strict") {
    at.record.mutable_members(0)->set_incarnation("disk");
    at.accept(hello(2, true));
    CHECK(cluster::security_warnings(members(2), at.own.security(), at.known)
              .empty());
    CHECK(at.check(weak) == refusal_cause::weaker_security);
    weak.mutable_security()->set_allows_downgrade(true);
    CHECK(at.check(weak) == refusal_cause::none);
    at.accept(weak);
    CHECK(at.check(hello(2, false)) == refusal_cause::none);
  }
  SUBCASE("a node that asks to replace a member") {
    pb::JoinStatus own;
    *own.mutable_security() = at.own.security();
    pb::JoinStatus applicant;
    applicant.mutable_node()->set_id(2);
    *applicant.mutable_node()->mutable_address() = weak.address();
    *applicant.mutable_security() = weak.security();
    at.record.mutable_members(0)->set_incarnation("disk");
    const auto next = [&] {
      return cluster::admit(at.record, own, applicant,
                            [](node_id) { return true; })
          .what;
    };
    CHECK(next() == cluster::admission::action::refuse_weaker);
    applicant.mutable_security()->set_allows_downgrade(true);
    CHECK(next() == cluster::admission::action::remove_former);
  }
}

TEST_CASE("member checks: a restart is not reported as a clone") {
  const steady_time now{1h};
  const cluster::peer_refusal second{refusal_cause::second_process, node_id{2},
                                     7, "text"};
  cluster::refusal_watch watch;
  watch.refused(second, now);
  CHECK(watch.warnings(now).empty());
  watch.responded(node_id{2}, 7);
  CHECK(watch.warnings(now).empty());

  watch.refused(second, now);
  watch.responded(node_id{2}, 6);
  watch.refused(second, now + 5s);
  CHECK(text_of(watch.warnings(now + 14s)) == "member_cloned: text\n");
  CHECK(watch.warnings(now + 15s).empty());
}

TEST_CASE("member checks: a member without Consul's API names itself") {
  using enum cluster::check_support;
  const auto warning = [](auto own_checks, auto other_checks) {
    auto list = members(2);
    list.all[1].state = cluster::member_state::up;
    list.all[1].checks = other_checks;
    return text_of(cluster::settings_warnings(list, own_checks));
  };
  CHECK(warning(none, ttls_on_leader)
            .contains("n1:8848 has consul.enabled=false, unlike member n2"));
  CHECK(warning(none, none).empty());
  CHECK(warning(none, shared).empty());
  CHECK(warning(ttls_on_leader, ttls_on_leader).empty());
}

TEST_CASE("member checks: the member whose clock differs from most is named") {
  const wall_time now{1000h};
  CHECK(cluster::clock_offset(now, now + 20s, now + 30s) == 0s);
  CHECK(cluster::clock_offset(now, now + 20s, now + 1s) == 19s);
  CHECK(cluster::clock_offset(now, now - 20s, now + 1s) == -20s);
  const auto warning = [](milliseconds second, milliseconds third) {
    return text_of(cluster::clock_warnings(
        members(3), {{node_id{2}, second}, {node_id{3}, third}}));
  };
  CHECK(warning(0s, 48h).empty());
  CHECK(warning(-48h, 0s).empty());
  CHECK(warning(4s, 4s).empty());
  CHECK(warning(48h, 48h).contains("n1:8848 is 48 hours behind"));
  CHECK(warning(-10min, -10min).contains("n1:8848 is 10 minutes ahead"));
}

TEST_CASE("member checks: partitions with too few voters are named") {
  auto list = members(3);
  const std::vector<cluster::led_partition> led{
      {partition_id{0}, first_nodes(3)}, {partition_id{4}, first_nodes(2)}};
  CHECK(text_of(cluster::voter_warnings(list, 3, led)).contains("voters: 4."));
  CHECK(cluster::voter_warnings(list, 2, led).empty());
  list.all[2].state = cluster::member_state::down;
  CHECK(text_of(cluster::voter_warnings(list, 2, led))
            .contains("musterctl member remove n3:8848"));
}

TEST_CASE("member checks: a node waits only for votes that add tolerance") {
  std::vector<cluster::placed_node> nodes;
  for (const auto id : first_nodes(3))
    nodes.push_back({.id = id});
  std::vector<cluster::placed_group> groups;
  groups.reserve(4);
  for (std::uint64_t p = 0; p < 4; ++p)
    groups.push_back(
        {partition_id{p}, node_id{1}, {first_nodes(3), {}, {}}, true, {}});
  const auto awaited = [&] {
    return cluster::awaited_votes(nodes, groups, {})[nodes.back().id].size();
  };
  CHECK(awaited() == 0);
  SUBCASE("after a replacement") {
    groups[1].members.voters = first_nodes(2);
    groups[2].settled = false;
    groups[3] = {partition_id{3}, {}, {}, false, {}};
    CHECK(awaited() == 3);
    nodes.back().wants = cluster::placed_node::wish::drain;
    CHECK(awaited() == 0);
  }
  SUBCASE("in a cluster that grows") {
    nodes.push_back({.id = node_id{4}});
    CHECK_MESSAGE(awaited() == 1, "only partition 0 gets another voter");
    for (const std::uint64_t n : {5U, 6U})
      nodes.push_back({.id = node_id{n}});
    groups[0].members.voters = first_nodes(5);
    groups[3] = {partition_id{3}, {}, {}, false, {}};
    CHECK(awaited() == 0);
  }
}

} // namespace member_checks
} // namespace
