// What a member does for a node that asks to join, and why a node waits.
#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "actors/core/cluster/admission.hpp"
#include "actors/core/cluster/discovery.hpp"
#include "actors/core/cluster/record.hpp"

using namespace muster;

namespace {

pb::JoinStatus join_status_of(const std::string& host) {
  pb::JoinStatus out;
  out.mutable_node()->set_id(cluster::id_of(host, 8848).value);
  *out.mutable_node()->mutable_address() = cluster::address_of({{}, host});
  out.set_incarnation("disk of " + host);
  out.set_partitions(16);
  out.set_expect(2);
  return out;
}

} // namespace

TEST_CASE("admission: only a former self that is down is replaced") {
  using action = cluster::admission::action;
  auto own = join_status_of("a");
  own.set_cluster("ours");
  auto applicant = join_status_of("b");
  pb::MembershipRecord record;
  const auto next = [&](bool is_down) {
    return cluster::admit(record, own, applicant,
                          [is_down](node_id) { return is_down; });
  };
  CHECK(next(false).what == action::add);

  auto& entry = *record.add_members();
  entry.set_node(applicant.node().id());
  *entry.mutable_address() = applicant.node().address();
  CHECK(next(true).what == action::none);
  entry.set_incarnation(applicant.incarnation());
  CHECK(next(true).what == action::none);
  entry.set_incarnation("the lost disk");
  CHECK(next(false).what == action::none);
  CHECK(next(true).what == action::remove_former);
  // A node that began as a standalone one has a random ID.
  entry.set_node(7);
  CHECK(next(true).what == action::remove_former);

  applicant.set_partitions(4);
  CHECK(next(true).progress.contains("storage.partitions=16, not 4"));
  applicant.set_partitions(16);
  applicant.set_cluster("theirs");
  CHECK(next(true).progress.contains("belongs to cluster theirs"));
  applicant.clear_cluster();

  entry.set_node(applicant.node().id());
  entry.mutable_address()->set_host("moved");
  CHECK(next(true).progress.contains("former address"));
}

TEST_CASE("discovery: a node names the conflict that keeps it waiting") {
  const auto own = join_status_of("a");
  const auto detail = [&](const std::vector<pb::JoinStatus>& others) {
    std::vector<cluster::join_probe> probes;
    probes.reserve(others.size());
    for (const auto& each : others)
      probes.push_back({cluster::address_text(each.node()), true, each});
    const auto step = cluster::discovery(own.node(), 2).decide(own, probes);
    CHECK(step.what == cluster::discovery_step::action::wait);
    return step.detail;
  };
  auto other = join_status_of("b");
  other.set_expect(3);
  CHECK(detail({other}) == "b:8848 has --bootstrap-expect 3, not 2");
  other.set_partitions(4);
  CHECK(detail({other}) == "b:8848 has storage.partitions=4, not 16");
  auto twin = own;
  twin.set_incarnation("another disk");
  CHECK(detail({twin}).contains("also advertises a:8848"));

  auto third = join_status_of("c");
  other.set_cluster("one");
  third.set_cluster("two");
  CHECK(detail({other, third})
        == "b:8848 has the data of cluster one; c:8848 has the data of cluster "
           "two");
}

TEST_CASE("discovery: a listed node decides once all propose the same list") {
  using action = cluster::discovery_step::action;
  // Only a has --join, which names b.
  const auto a = join_status_of("a");
  const auto b = join_status_of("b");
  cluster::discovery at_a(a.node(), 2);
  cluster::discovery at_b(b.node(), 2);
  const auto with_proposal = [](pb::JoinStatus status,
                                const cluster::discovery& of) {
    of.describe(status);
    return status;
  };
  const auto round_of_a = [&] {
    return at_a.decide(a, {{"b:8848", true, with_proposal(b, at_b)}}).what;
  };
  const auto round_of_b = [&](const pb::JoinStatus& seen) {
    return at_b.decide(b, {{"a:8848", false, seen}}).what;
  };
  CHECK(round_of_b(a) == action::wait);
  CHECK(round_of_a() == action::wait);
  auto with_third = with_proposal(a, at_a);
  *with_third.add_proposal() = join_status_of("c").node();
  CHECK(round_of_b(with_third) == action::wait);
  CHECK(round_of_a() == action::wait);
  CHECK(round_of_b(with_proposal(a, at_a)) == action::found);
}
