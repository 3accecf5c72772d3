// How a node starts: what its data directory knows against what its settings
// say.
#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "actors/core/cluster/members.hpp"
#include "actors/core/cluster/record.hpp"
#include "actors/core/cluster/start.hpp"

using namespace muster;
using cluster::directory_knowledge;
using cluster::plan_start;
using cluster::start_plan;
using cluster::start_preferences;
using mode = cluster::start_preferences::mode;

namespace {

const host_port a{"10.0.0.1", 8848};
const host_port b{"10.0.0.2", 8848};
const host_port c{"10.0.0.3", 8848};
const host_port moved_a{"10.1.0.1", 8848};
const std::vector<host_port> abc{a, b, c};

node_id id(const host_port& at) {
  return cluster::id_of(at.host, at.port);
}

/// This node is the one at `self`.
cluster::own_place at(const host_port& self) {
  return {
      .name = self.host + ":" + std::to_string(self.port),
      .hosts = {"localhost", self.host},
      .find = [self](const std::vector<host_port>& all) -> result<host_port> {
        if (std::ranges::find(all, self) != all.end())
          return self;
        return fail(errc::failed_precondition, "not in the list");
      }};
}

pb::MembershipRecord record_of(const std::vector<host_port>& all,
                               const std::string& cluster) {
  pb::MembershipRecord out;
  out.set_id(cluster);
  for (const auto& each : all) {
    auto& m = *out.add_members();
    m.set_node(id(each).value);
    m.mutable_address()->set_host(each.host);
    m.mutable_address()->set_http_port(each.port);
  }
  return out;
}

directory_knowledge empty() {
  return {};
}
/// Of a standalone node: its id is any number.
directory_knowledge own() {
  return {node_id{77}, {}};
}
directory_knowledge member(const host_port& self) {
  return {id(self), record_of(abc, "blue")};
}
/// Begun with these, before there was a record.
directory_knowledge founder(const host_port& self) {
  return {id(self), record_of(abc, "")};
}
/// The same as the released server leaves it.
directory_knowledge nameless(const host_port& self) {
  return {id(self), {}};
}

std::vector<host_port> places(const start_plan& plan) {
  std::vector<host_port> out;
  if (plan.self)
    out.push_back(plan.self->at);
  for (const auto& each : plan.others)
    out.push_back(each.at);
  std::ranges::sort(out, {}, &host_port::host);
  return out;
}

} // namespace

TEST_CASE("start: as the directory knows and the settings allow") {
  struct row {
    const char* name;
    directory_knowledge directory;
    start_preferences wish;
    host_port here;
    /// With whom, this node included; empty: alone.
    std::vector<host_port> members;
    /// What has to be in the log.
    std::string remark{};
  };
  const row rows[] = {
      {"new, alone", empty(), {}, a, {}},
      {"new, told to be alone", empty(), {mode::alone, abc}, a, {}},
      {"new, with a list", empty(), {mode::unsaid, abc}, b, abc},
      {"new, cluster, with a list", empty(), {mode::cluster, abc}, b, abc},
      {"alone as before", own(), {}, a, {}},
      {"alone as before, told so", own(), {mode::alone, abc}, a, {}},
      {"alone as before, no list", own(), {mode::cluster}, a, {}, "alone"},
      {"alone becomes the first",
       own(),
       {mode::unsaid, {a}},
       a,
       {a},
       "member add"},
      {"member", member(a), {mode::unsaid, abc}, a, abc},
      {"member, other order", member(a), {mode::unsaid, {c, a, b}}, a, abc},
      {"member, no list", member(a), {}, a, abc, "no member list"},
      {"member, no list, cluster",
       member(b),
       {mode::cluster},
       b,
       abc,
       "no member list"},
      {"member, part of the list",
       member(a),
       {mode::unsaid, {a}},
       a,
       abc,
       "differs from"},
      {"member, list of others",
       member(a),
       {mode::unsaid, {a, moved_a}},
       a,
       abc,
       "differs from"},
      {"member, list without it",
       member(a),
       {mode::unsaid, {b, c}},
       a,
       abc,
       "differs from"},
      {"founder, no list", founder(c), {}, c, abc, "no member list"},
      {"founder, part of the list",
       founder(c),
       {mode::unsaid, {c}},
       c,
       abc,
       "differs from"},
      {"nameless, with the list", nameless(a), {mode::unsaid, abc}, a, abc},
  };
  for (const auto& r : rows) {
    CAPTURE(r.name);
    const auto plan = plan_start(r.directory, r.wish, at(r.here));
    REQUIRE_MESSAGE(plan, plan.error().message);
    CHECK(places(*plan) == r.members);
    CHECK(plan->remark.empty() == r.remark.empty());
    CHECK_MESSAGE(plan->remark.find(r.remark) != std::string::npos,
                  plan->remark);
    if (!plan->self)
      continue;
    CHECK(plan->self->at == r.here);
    // Whose the directory is, it stays.
    CHECK(plan->self->id == r.directory.node.value_or(id(r.here)));
    for (const auto& each : plan->others)
      CHECK(each.id == id(each.at));
  }
}

TEST_CASE("start: refused with the reason and what to do") {
  struct row {
    const char* name;
    directory_knowledge directory;
    start_preferences wish;
    host_port here;
    std::vector<std::string> words;
  };
  const row rows[] = {
      {"cluster without a list",
       empty(),
       {mode::cluster},
       a,
       {"there is no member list", "--members"}},
      {"new, not in the list",
       empty(),
       {mode::unsaid, {b, c}},
       a,
       {"not in the list"}},
      {"alone, with others",
       own(),
       {mode::unsaid, abc},
       a,
       {"standalone node", "--members 10.0.0.1:8848,", "musterctl member add"}},
      {"alone, with others, IPv6",
       own(),
       {mode::unsaid, {{"2001:db8::1", 8848}, {"2001:db8::2", 8848}}},
       {"2001:db8::1", 8848},
       {"--members [2001:db8::1]:8848,"}},
      {"member told to be alone",
       member(a),
       {mode::alone},
       a,
       {"10.0.0.1:8848 of cluster blue", "Remove the standalone"}},
      {"founder told to be alone",
       founder(a),
       {mode::alone, abc},
       a,
       {"10.0.0.1:8848 of its cluster"}},
      {"another member's",
       member(b),
       {mode::unsaid, abc},
       a,
       {"10.0.0.2:8848 of cluster blue", "this node is 10.0.0.1:8848",
        "--moved 10.0.0.2:8848="}},
      {"another member's, no list", member(b), {}, a, {"--moved"}},
      {"another founder's", founder(b), {mode::unsaid, {a}}, a, {"--moved"}},
      {"nameless, no list",
       nameless(a),
       {},
       a,
       {"created by the member 10.0.0.1:8848", "--members"}},
      {"nameless, told to be alone",
       nameless(a),
       {mode::alone},
       a,
       {"created by the member", "--members"}},
      {"nameless, another's",
       nameless(b),
       {mode::unsaid, abc},
       a,
       {"created by the member 10.0.0.2:8848", "right data directory"}},
      {"nameless, on another port",
       nameless({"10.0.0.1", 7001}),
       {},
       a,
       {"created by the member 10.0.0.1:7001"}},
      {"nameless and moved",
       nameless(a),
       {mode::unsaid, {moved_a}, {{a, moved_a}}},
       moved_a,
       {"created by the member 10.0.0.1:8848"}},
      {"not in its own record",
       {node_id{5}, record_of(abc, "blue")},
       {},
       a,
       {"is not in its stored member list"}},
  };
  for (const auto& r : rows) {
    CAPTURE(r.name);
    const auto plan = plan_start(r.directory, r.wish, at(r.here));
    REQUIRE_FALSE(plan);
    CHECK(plan.error().code == errc::failed_precondition);
    for (const auto& word : r.words)
      CHECK_MESSAGE(plan.error().message.find(word) != std::string::npos,
                    plan.error().message);
  }
}

TEST_CASE("start: members that have moved keep their ids") {
  const host_port moved_b{"10.1.0.2", 9000};
  const start_preferences wish{
      mode::unsaid, {}, {{a, moved_a}, {b, moved_b}, {{"gone", 1}, {"x", 1}}}};
  // Again and again, as the setting may stay: the record knows by then.
  for (const auto& first : {a, moved_a}) {
    auto directory = member(a);
    directory.members->mutable_members(0)->mutable_address()->set_host(
        first.host);
    const auto plan = plan_start(directory, wish, at(moved_a));
    REQUIRE_MESSAGE(plan, plan.error().message);
    CHECK(*plan->self == cluster::placed_member{id(a), moved_a});
    REQUIRE(plan->others.size() == 2);
    CHECK(plan->others[0] == cluster::placed_member{id(b), moved_b});
    CHECK(plan->others[1] == cluster::placed_member{id(c), c});
  }
  CHECK_FALSE(plan_start(member(a), wish, at(a)));
}

TEST_CASE("record: a member is reached where it has moved to") {
  const auto record = record_of(abc, "blue");
  const cluster::member old_b{.id = id(b), .host = b.host, .zone = "old"};
  const auto kept = cluster::members_in(record, {old_b});
  CHECK(kept[1].zone == "old");
  const host_port moved_b{"10.1.0.2", 9848};
  const auto told = cluster::members_in(record, {old_b}, {{b, moved_b}});
  CHECK(told[1].address() == "10.1.0.2:9848");
  CHECK(told[1].id == id(b));
  // The configuration may know that, too.
  const cluster::member new_b{
      .id = id(b), .host = "10.1.0.2", .http_port = 9848, .zone = "new"};
  CHECK(cluster::members_in(record, {new_b}, {{b, moved_b}})[1].zone == "new");
  // Or be older than the record.
  auto later = record;
  later.mutable_members(1)->mutable_address()->set_host("10.1.0.2");
  CHECK(cluster::members_in(later, {old_b})[1].host == "10.1.0.2");
}

TEST_CASE("record: operators name members by where they are now") {
  auto record = record_of(abc, "blue");
  record.mutable_members(0)->mutable_address()->set_host(moved_a.host);
  const auto named = [&](const host_port& who) {
    return cluster::member_named(
        record, {.id = id(who), .host = who.host, .http_port = who.port});
  };
  CHECK(named(b) == id(b));
  CHECK(named(moved_a) == id(a));
  CHECK(named({"10.0.0.9", 8848}) == id({"10.0.0.9", 8848}));
  const auto gone = named(a);
  REQUIRE_FALSE(gone);
  CHECK(gone.error().message.find("10.1.0.1:8848") != std::string::npos);
}
