#include <doctest/doctest.h>

#include <cstdint>
#include <map>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "actors/core/base/error_reason.hpp"
#include "actors/core/model/changes/domain.hpp"
#include "actors/core/model/changes/limits.hpp"
#include "actors/core/model/changes/policy_domain.hpp"
#include "actors/core/model/changes/purge.hpp"
#include "actors/core/model/check.hpp"
#include "actors/core/model/conflux/domain.hpp"
#include "actors/core/model/policy/rules.hpp"
#include "tests/unit/actors/core/model_fixture.hpp"

using namespace muster;
namespace changes = model::changes;
namespace wire = pb::changes;
using wire::Change;

namespace {

/// A partition whose one config needs two approvals.
struct reviewed : test::model_fixture {
  reviewed() { require(2); }

  template <class Domain, class Body>
  model::outcome run(const Body& body) {
    pb::Command command;
    model::pack(Domain::number, body, command);
    REQUIRE(model::check_command(command));
    return apply(command).result;
  }

  void require(std::uint32_t approvals) {
    pb::policies::Change body;
    auto& policy = *body.mutable_copy();
    *policy.mutable_stamp()->mutable_scope() =
        model::policies::nacos_scope("public");
    policy.mutable_stamp()->set_revision(last + 1);
    policy.mutable_approval()->set_role("team");
    policy.mutable_approval()->set_count(approvals);
    REQUIRE(run<model::policy_domain>(body).code == errc::ok);
  }

  /// Everyone but `guest` has the role.
  static wire::Operation by(const std::string& name) {
    wire::Operation out;
    out.mutable_by()->set_name(name);
    out.mutable_by()->set_role(name == "guest" ? "" : "team");
    *out.mutable_target() =
        changes::target_named(model::policies::nacos_scope("public"), "g/d")
            .value();
    return out;
  }

  std::uint64_t request(const std::string& author, const std::string& content) {
    auto operation = by(author);
    operation.set_request(to_bytes(publish(content)));
    return run<model::change_domain>(operation).id;
  }

  errc decide(const std::string& name, std::uint64_t id,
              Change::Status to = Change::APPROVED) {
    auto operation = by(name);
    operation.mutable_decision()->set_change(id);
    operation.mutable_decision()->set_to(to);
    return run<model::change_domain>(operation).code;
  }

  std::uint64_t complete(const std::string& content) {
    const auto id = request("ann", content);
    REQUIRE(decide("bob", id) == errc::ok);
    REQUIRE(decide("cy", id) == errc::ok);
    return id;
  }

  std::string served() const {
    const auto config = load();
    return config ? config->formal->content : "";
  }

  std::size_t rows_in(table_id table) const {
    return read_page(state, table, {}, {}, SIZE_MAX).rows.size();
  }
};

} // namespace

TEST_CASE("changes: a revert needs approval again after 24 hours") {
  for (const std::uint64_t age : {changes::day_ms - 1, changes::day_ms}) {
    reviewed f;
    f.complete("old");
    auto revert = reviewed::by("ann");
    revert.set_revert(f.complete("new"));
    f.now += age;
    REQUIRE(f.run<model::change_domain>(revert).code == errc::ok);
    CHECK(f.served() == (age < changes::day_ms ? "old" : "new"));
  }
}

TEST_CASE("changes: another spelling of a name is the same account") {
  reviewed f;
  const auto id = f.request("ann", "new");
  CHECK(f.decide("ANN", id) == errc::permission_denied);
  CHECK(f.decide("bob", id) == errc::ok);
  CHECK(f.decide("Bob", id) == errc::already_exists);
  CHECK(f.served().empty());
}

TEST_CASE("changes: old ones are removed with their contents") {
  reviewed f;
  for (const auto* content : {"a", "b", "c"})
    f.complete(content);
  f.now += changes::ended_kept_ms;
  f.request("ann", "d");
  CHECK(f.rows_in(changes::details_table::id) == 4);
  ++f.now;
  f.request("ann", "e");
  CHECK(f.rows_in(changes::change_table::id) == 2);
  CHECK(f.rows_in(changes::details_table::id) == 2);
  CHECK(f.rows_in(changes::change_index::id) == 4);
}

TEST_CASE("changes: a purge takes the old ones in batches") {
  reviewed f;
  for (std::size_t n = 0; n <= changes::purged_at_once_max; ++n)
    REQUIRE(f.decide("ann", f.request("ann", "x"), Change::CANCELED)
            == errc::ok);
  ++f.now;
  const auto recent = f.complete("recent");
  wire::Operation operation;
  auto& purge = *operation.mutable_purge();
  purge.set_ended_before_ms(f.now);
  const auto first = f.run<model::change_domain>(operation);
  CHECK(first.id == changes::purged_at_once_max);
  purge.set_from(first.data);
  const auto second = f.run<model::change_domain>(operation);
  CHECK(second.id == 1);
  CHECK(second.data.empty());
  purge.set_change(recent);
  CHECK(f.run<model::change_domain>(operation).id == 1);
  for (const auto table : {changes::change_table::id, changes::change_index::id,
                           changes::details_table::id})
    CHECK(f.rows_in(table) == 0);
}

TEST_CASE("changes: a proposal without a policy keeps its released form") {
  reviewed f;
  pb::conflux::Change create;
  auto& config = *create.mutable_create()->mutable_config();
  auto& name = *config.mutable_name();
  for (auto* part : {name.mutable_tenant(), name.mutable_app(),
                     name.mutable_env(), name.mutable_name()})
    *part = "a";
  config.mutable_approval()->set_is_required(true);
  REQUIRE(f.run<model::releases_domain>(create).code == errc::ok);
  pb::conflux::Change act;
  act.set_actor("ann");
  act.mutable_act()->set_config(1);
  act.mutable_act()->mutable_plan()->mutable_rollback()->set_version(1);
  REQUIRE(f.run<model::releases_domain>(act).code == errc::ok);

  pb::conflux::Proposal expected;
  expected.set_id(1);
  expected.set_config(1);
  *expected.mutable_name() = name;
  expected.set_proposer("ann");
  expected.set_created_ms(f.now);
  *expected.mutable_plan() = act.act().plan();
  expected.set_base_revision(f.last - 1);
  expected.add_history()->set_actor("ann");
  expected.mutable_history(0)->set_time_ms(f.now);
  CHECK(f.state.get(changes::change_table::id, changes::change_key(1))
        == to_bytes(expected));
  CHECK(f.rows_in(changes::change_index::id) == 2);
  CHECK(f.rows_in(changes::details_table::id) == 0);
}

TEST_CASE("changes: clients get only what enough others have approved") {
  const std::vector<std::string> names{"ann", "bob", "cy", "guest"};
  struct record {
    std::string author, content;
    std::set<std::string> approvers = {};
  };
  int completed = 0;
  for (unsigned seed = 0; seed < 40; ++seed) {
    CAPTURE(seed);
    std::mt19937 random(seed);
    reviewed f;
    std::uint32_t needed = 2;
    std::map<std::uint64_t, record> open;
    std::vector<std::uint64_t> ids{0};
    std::string expected;
    for (int step = 0; step < 150; ++step) {
      const auto& name = names[random() % names.size()];
      const auto id = ids[ids.size() - 1 - random() % 3 % ids.size()];
      const auto kind = random() % 20;
      if (kind < 3) {
        const auto content = std::to_string(step);
        ids.push_back(f.request(name, content));
        open[ids.back()] = {name, content};
      } else if (kind < 5) {
        CHECK(f.apply(reviewed::publish("direct")).result.reason
              == error_reason::policy_violation);
      } else if (kind == 5) {
        f.require(needed = 3 - needed);
        open.clear();
      } else if (kind == 6) {
        if (f.decide(name, id, Change::REJECTED) == errc::ok)
          CHECK(open.erase(id) == 1);
      } else {
        const bool counts = open.contains(id) && name != "guest"
                            && name != open[id].author
                            && open[id].approvers.insert(name).second;
        CHECK((f.decide(name, id) == errc::ok) == counts);
        if (counts && open[id].approvers.size() == needed) {
          expected = open[id].content;
          open.clear();
          ++completed;
        }
      }
      REQUIRE(f.served() == expected);
    }
  }
  CHECK(completed > 100);
}
