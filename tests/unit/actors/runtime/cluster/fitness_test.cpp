// Three real nodes with a broken link, a hung disk or stopped storage.
#include <doctest/doctest.h>

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "actors/core/fitness/apply_lag.hpp"
#include "actors/core/fitness/view.hpp"
#include "tests/unit/actors/runtime/stopping_stores.hpp"
#include "tests/unit/actors/runtime/whole_cluster.hpp"

using namespace muster;
using namespace std::chrono_literals;

namespace {

using test::whole_cluster;
using test::whole_node;

config_key numbered_key(std::size_t number) {
  return {"public", "group-" + std::to_string(number), "data"};
}

bool has_warning(const whole_node& member, const std::string& code) {
  const auto warnings = member.node->warnings();
  return std::ranges::find(warnings, code, &cluster::member_warning::code)
         != warnings.end();
}

} // namespace

TEST_CASE("fitness: a third member relays around a broken link") {
  whole_cluster nodes([](whole_node& member) {
    member.options.cluster->fitness.warn_after = 400ms;
    member.options.cluster->fitness.first_hold = 400ms;
  });
  nodes.links.at({0, 2})->cut();
  nodes.links.at({2, 0})->cut();
  for (const std::size_t end : {0, 2}) {
    const auto& member = *nodes.nodes[end];
    const node_id other_end{3 - end};
    whole_node::wait([&] { return has_warning(member, "link_broken"); });
    CHECK(member.node->fitness()->find(other_end)->via == node_id{2});
    whole_node::wait([&] {
      return member.node->members()->find(other_end)->state
             == cluster::member_state::up;
    });
    // These cover all partitions, wherever their leaders are.
    for (std::size_t number = 0; number < 12; ++number) {
      const auto content = "written at " + std::to_string(end);
      REQUIRE(nodes.publish(end, numbered_key(number), content));
      whole_node::wait([&] {
        return nodes.content(2 - end, numbered_key(number)) == content;
      });
    }
  }
  nodes.mend(0);
  whole_node::wait([&] {
    const auto view = nodes.nodes[0]->node->fitness();
    return view->find(node_id{3})->link_works
           && view->find(node_id{3})->via == node_id{};
  });
}

TEST_CASE("fitness: writes survive the failure of their relay") {
  whole_cluster nodes([](whole_node& member) {
    member.options.cluster->fitness.first_hold = 2s * test::slowness;
    // No timeout, election or failed probe may cause the retry.
    member.options.cluster->probe_every = 1s * test::slowness;
    member.options.cluster->times.election_after = 1s * test::slowness;
    member.options.cluster->times.answer_wait = 1min;
    member.options.cluster->times.leader_wait = 4s * test::slowness;
  });
  const auto view_of_other_end = [&nodes](std::size_t end) {
    return *nodes.nodes[end]->node->fitness()->find(node_id{3 - end});
  };
  nodes.links.at({0, 2})->cut();
  nodes.links.at({2, 0})->cut();
  for (const std::size_t end : {0, 2})
    whole_node::wait([&] { return view_of_other_end(end).via == node_id{2}; });
  const auto leads = [&nodes](std::size_t end, const config_key& key) {
    const auto& member = *nodes.nodes[end];
    const auto& partitions = member.node->figures().partitions;
    return partitions[member.holder(key).value].leads.get() != 0;
  };
  config_key key;
  std::size_t number = 0;
  whole_node::wait([&] {
    key = numbered_key(++number);
    return leads(0, key) || leads(2, key);
  });
  nodes.mend(0);
  // Traffic avoids the link for a while after it works again.
  whole_node::wait([&] {
    return view_of_other_end(0).link_works && view_of_other_end(2).link_works;
  });
  // The route changes only with the next measurement of fitness.
  nodes.cut(1);
  CHECK(nodes.publish(leads(0, key) ? 2 : 0, key, "retried").has_value());
}

TEST_CASE("fitness: stopped storage closes a node only while others are fit") {
  std::vector<std::unique_ptr<test::stopping_stores>> stores;
  whole_cluster nodes([&](whole_node& member) {
    member.options.stores =
        stores.emplace_back(std::make_unique<test::stopping_stores>()).get();
  });
  const auto key = numbered_key(1);
  REQUIRE(nodes.publish(0, key, "kept"));
  const auto& first = *nodes.nodes[0]->node;
  stores[0]->stop({errc::resource_exhausted, "no space left"});
  whole_node::wait([&] { return api::is_closed(first); });
  CHECK(has_warning(*nodes.nodes[0], "member_unfit"));

  stores[1]->stop({errc::resource_exhausted, "no space left"});
  stores[2]->stop({errc::resource_exhausted, "no space left"});
  for (const auto& member : nodes.nodes)
    whole_node::wait([&] {
      return has_warning(*member, "member_unfit")
             && !api::is_closed(*member->node);
    });
  CHECK(nodes.content(0, key) == "kept");
  CHECK_FALSE(first.not_ready_reason().empty());

  for (const auto& each : stores)
    each->repair();
  for (const auto& member : nodes.nodes)
    member->wait_serving();
}

TEST_CASE("fitness: a catalog that falls behind its tables shows its age") {
  whole_cluster nodes;
  const auto& member = *nodes.nodes[0]->node;
  const auto age_of = [&member](std::uint64_t partition) {
    return member.group(partition_id{partition}).last_contact;
  };
  whole_node::wait([&] {
    for (const auto& [kind, actor] : member.actors())
      if (kind == "catalog_keeper")
        caf::anon_send_exit(actor, caf::exit_reason::kill);
    return age_of(0) > age_of(1) + 1s;
  });
  whole_node::wait([&] { return age_of(0) < 1s; });
}

TEST_CASE("fitness: apply lag is the age of the oldest unapplied commit") {
  const auto at = [](int seconds) { return steady_time{seconds * 1s}; };
  fitness::apply_lag lag;
  lag.observe(log_index{5}, log_index{5}, at(1));
  CHECK_FALSE(lag.behind_since());
  lag.observe(log_index{6}, log_index{5}, at(2));
  lag.observe(log_index{9}, log_index{5}, at(3));
  CHECK(lag.behind_since() == at(2));
  CHECK(lag.current_at() == at(1));
  lag.observe(log_index{9}, log_index{7}, at(4));
  CHECK(lag.behind_since() == at(3));
  CHECK(lag.current_at() == at(2));
  // A leader with another history has a lower commit index.
  lag.observe(log_index{7}, log_index{7}, at(5));
  CHECK_FALSE(lag.behind_since());
  CHECK(lag.current_at() == at(5));
}
