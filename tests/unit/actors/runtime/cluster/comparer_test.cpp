// Members compare their tables: one that has other rows than the majority is
// found, and has the same again without anybody's help.
#include <doctest/doctest.h>

#include <cstddef>
#include <optional>
#include <string>
#include <utility>

#include "actors/core/compare/tables_checksum.hpp"
#include "actors/core/model/config/tables.hpp"
#include "actors/runtime/raft/member.hpp"
#include "tests/unit/actors/runtime/whole_cluster.hpp"

using namespace muster;
using namespace std::chrono_literals;

namespace {

using test::whole_cluster;
using test::whole_node;

const config_key key{"public", "compared", "row"};

/// Compares after each few writes.
struct comparing_cluster : whole_cluster {
  comparing_cluster()
      : whole_cluster([](whole_node& n) {
          auto& settings = n.options.cluster->comparisons;
          settings.rules.every = 5;
          settings.look_every = 20ms;
          settings.answer_wait = 1s * test::slowness;
        }) {}

  partition_id group = nodes[0]->holder(key);

  const runtime::node_figures& figures(std::size_t at) const {
    return nodes[at]->node->figures();
  }
  std::uint64_t total(runtime::figure runtime::node_figures::*which) const {
    std::uint64_t sum = 0;
    for (const auto& each : nodes)
      if (each->node)
        sum += (each->node->figures().*which).get();
    return sum;
  }

  std::size_t leader() {
    std::size_t found = nodes.size();
    whole_node::wait([&] {
      for (std::size_t at = 0; at < nodes.size(); ++at)
        if (figures(at).partitions[group.value].leads.get() != 0)
          found = at;
      return found != nodes.size();
    });
    return found;
  }

  void write(const config_key& to, const std::string& content) {
    whole_node::wait([&] {
      const auto done = publish(nodes[0]->node ? 0 : 1, to, content);
      return done && done->code == errc::ok;
    });
  }

  /// Changes a row in the tables of one node alone.
  void plant(std::size_t at, const std::string& content) {
    const auto batch = nodes[at]->tables.begin();
    auto& rows = batch->of(group);
    auto row = model::config_table::get(rows, model::key_of(key));
    REQUIRE(row);
    row->set_content(content);
    model::config_table::put(rows, model::key_of(key), *row);
    REQUIRE(batch->commit());
  }
  std::string stored(std::size_t at) {
    const auto row = model::config_table::get(*nodes[at]->tables.reader(group),
                                              model::key_of(key));
    return row ? row->content() : "";
  }

  compare::tables_checksum sum(std::size_t at) {
    auto tables = nodes[at]->tables.export_group(group);
    REQUIRE(tables);
    compare::checksum_builder adder{std::move(*tables)};
    REQUIRE(adder.go_on(std::size_t{1} << 30U).value());
    return adder.sum();
  }
  /// Every row, dedupe's and history's too.
  bool all_equal() { return sum(0) == sum(1) && sum(1) == sum(2); }

  void write_until(const std::function<bool()>& condition) {
    std::size_t number = 0;
    whole_node::wait([&] {
      write({key.space, key.group, "other"}, std::to_string(++number));
      return condition();
    });
  }
};

} // namespace

TEST_CASE("comparer: equal tables are found equal, under writes by all nodes") {
  comparing_cluster c;
  for (std::size_t n = 0; n < 200; ++n)
    REQUIRE(c.publish(n % 3, {key.space, key.group, std::to_string(n % 7)},
                      std::to_string(n)));
  c.write_until(
      [&] { return c.total(&runtime::node_figures::tables_compared) > 10; });
  CHECK(c.total(&runtime::node_figures::tables_differing) == 0);
  CHECK(c.total(&runtime::node_figures::tables_undecided) == 0);
  whole_node::wait([&] { return c.all_equal(); });
}

TEST_CASE("comparer: a replica that differs is rebuilt, even the leader") {
  comparing_cluster c;
  c.write(key, "right");
  for (const bool leads : {false, true}) {
    CAPTURE(leads);
    const auto leader = c.leader();
    const auto wrong = leads ? leader : (leader + 1) % 3;
    whole_node::wait([&] { return c.stored(wrong) == "right"; });
    const auto before = c.total(&runtime::node_figures::tables_differing);
    c.plant(wrong, "wrong");
    c.write_until([&] {
      return c.total(&runtime::node_figures::tables_differing) > before;
    });
    whole_node::wait([&] { return c.stored(wrong) == "right"; });
    whole_node::wait([&] { return c.all_equal(); });
    for (std::size_t at = 0; at < 3; ++at)
      whole_node::wait([&] { return c.content(at, key) == "right"; });
    // Two voters could not decide which of them has the next wrong row.
    for (std::size_t at = 0; at < 3; ++at)
      whole_node::wait([&] {
        const auto voters =
            c.figures(at).partitions[c.group.value].voters.load();
        return voters && voters->size() == 3;
      });
  }
  CHECK(c.total(&runtime::node_figures::tables_undecided) == 0);
}

TEST_CASE("comparer: a node that starts is compared without any writes") {
  comparing_cluster c;
  c.write(key, "right");
  const auto wrong = (c.leader() + 1) % 3;
  whole_node::wait([&] { return c.stored(wrong) == "right"; });
  c.stop(wrong);
  c.plant(wrong, "wrong");
  c.nodes[wrong]->begin();
  whole_node::wait([&] { return c.stored(wrong) == "right"; });
  whole_node::wait([&] { return c.content(wrong, key) == "right"; });
}

TEST_CASE("comparer: without a majority it reports, but does not rebuild") {
  comparing_cluster c;
  c.write(key, "right");
  for (std::size_t at = 0; at < 3; ++at)
    whole_node::wait([&] { return c.stored(at) == "right"; });
  for (std::size_t at = 0; at < 3; ++at)
    c.stop(at);
  c.plant(0, "wrong");
  c.plant(1, "wrong as well");
  for (const auto& each : c.nodes)
    each->begin();
  for (const auto& each : c.nodes)
    each->wait_serving();
  c.write_until(
      [&] { return c.total(&runtime::node_figures::tables_undecided) > 0; });
  CHECK(c.total(&runtime::node_figures::tables_differing) == 0);
  CHECK(c.stored(0) == "wrong");
  CHECK(c.stored(1) == "wrong as well");
  CHECK(c.stored(2) == "right");
}

TEST_CASE("comparer: a silent replica is counted, not assumed equal") {
  comparing_cluster c;
  c.write(key, "right");
  c.stop((c.leader() + 1) % 3);
  c.write_until(
      [&] { return c.total(&runtime::node_figures::tables_unanswered) > 0; });
  CHECK(c.total(&runtime::node_figures::tables_differing) == 0);
}

TEST_CASE("comparer: a repeated make_way request is confirmed again") {
  comparing_cluster c;
  c.write(key, "right");
  auto& node = *c.nodes[(c.leader() + 1) % 3]->node;
  caf::scoped_actor self{node.system()};
  const auto member = [&] {
    return caf::actor_cast<runtime::member_actor>(node.replica(c.group));
  };
  std::optional<raft::log_position> floor;
  const auto makes_way = [&] {
    if (const auto replica = member())
      self->request(replica, 10s, runtime::make_way{})
          .receive([&](const raft::log_position& at) { floor = at; },
                   [](const caf::error&) {});
    return floor.has_value();
  };
  whole_node::wait(makes_way);
  const auto first = std::exchange(floor, {});
  // The supervisor may have waited too long for the answer.
  REQUIRE(makes_way());
  CHECK(floor == first);
  bool is_given_up = false;
  self->request(member(), 10s, runtime::give_up_group{c.group, *first})
      .receive([&](const api::done&) { is_given_up = true; },
               [](const caf::error& e) { FAIL(caf::to_string(e)); });
  CHECK(is_given_up);
}
