#include <doctest/doctest.h>

#include <array>
#include <cstdint>
#include <random>
#include <string>

#include "actors/core/base/error_reason.hpp"
#include "actors/core/model/changes/policy_domain.hpp"
#include "actors/core/model/check.hpp"
#include "actors/core/model/conflux/domain.hpp"
#include "actors/core/model/conflux/tables.hpp"
#include "actors/core/model/policy/rules.hpp"
#include "tests/unit/actors/core/model_fixture.hpp"

using namespace muster;
namespace policies = model::policies;
namespace wire = pb::policies;

namespace {

/// A partition, and a proposer for which a content is valid if it starts with
/// "good".
struct guarded : test::model_fixture {
  template <class Domain, class Body>
  static pb::Command packed(const Body& body) {
    pb::Command command;
    model::pack(Domain::number, body, command);
    return command;
  }

  model::outcome change(const wire::Change& body) {
    auto command = packed<model::policy_domain>(body);
    command.set_time_ms(now);
    REQUIRE(model::check_command(command));
    return apply(command).result;
  }

  static wire::Policy policy_of(const wire::Scope& scope) {
    wire::Policy out;
    *out.mutable_stamp()->mutable_scope() = scope;
    out.add_formats()->set_pattern("*");
    out.mutable_formats(0)->set_format("json");
    return out;
  }

  model::outcome set(const wire::Scope& scope) {
    wire::Change body;
    *body.mutable_set() = policy_of(scope);
    return change(body);
  }

  void copy(std::uint64_t revision, bool is_removed = false) {
    wire::Change body;
    auto& policy = *body.mutable_copy() =
        policy_of(policies::nacos_scope("public"));
    policy.mutable_stamp()->set_revision(revision);
    policy.mutable_stamp()->set_is_removed(is_removed);
    REQUIRE(change(body).code == errc::ok);
  }

  void validate(const model::outcome& request) {
    wire::Documents documents;
    REQUIRE(documents.ParseFromString(request.data));
    wire::Change body;
    auto& verdicts = *body.mutable_verdicts();
    for (const auto& document : documents.all()) {
      auto& verdict = *verdicts.add_all();
      verdict.set_digest(document.digest());
      verdict.set_problem(document.content().starts_with("good") ? "" : "bad");
    }
    REQUIRE(change(body).code == errc::ok);
  }

  model::outcome propose(const pb::Command& command) {
    auto done = apply(command).result;
    if (done.reason != error_reason::validation_required)
      return done;
    validate(done);
    return apply(command).result;
  }

  model::outcome conflux(const pb::conflux::Change& body) {
    return propose(packed<model::releases_domain>(body));
  }

  std::size_t rows_in(table_id table) const {
    return read_page(state, table, {}, {}, SIZE_MAX).rows.size();
  }
};

} // namespace

TEST_CASE("policies: a proposer that does not validate writes nothing") {
  guarded f;
  f.copy(1);
  for (const auto& command : {f.publish("good"), f.gray("beta", "good")}) {
    const auto done = f.apply(command);
    CHECK(done.result.code == errc::failed_precondition);
    CHECK(done.result.reason == error_reason::validation_required);
    CHECK(done.events.empty());
  }
  CHECK(f.load() == nullptr);
  CHECK(f.history().empty());
}

TEST_CASE("policies: a verdict holds for one content and one revision") {
  guarded f;
  f.copy(1);
  f.validate(f.apply(f.publish("good")).result);
  CHECK(f.apply(f.publish("good too")).result.reason
        == error_reason::validation_required);
  f.copy(2);
  CHECK(f.apply(f.publish("good")).result.reason
        == error_reason::validation_required);
  CHECK(f.propose(f.publish("good")).code == errc::ok);
  CHECK(f.propose(f.publish("bad")).message
        == "the policy of the namespace public rejects g/d: bad");
  CHECK(f.load()->formal->content == "good");
}

TEST_CASE("policies: a late copy changes nothing") {
  guarded f;
  f.copy(5, true);
  f.copy(4);
  CHECK_FALSE(policies::has_any_policy(f.state));
  f.copy(6);
  f.copy(5, true);
  CHECK(f.propose(f.publish("bad")).reason == error_reason::policy_violation);
  f.copy(7, true);
  CHECK(f.apply(f.publish("bad")).result.code == errc::ok);
}

TEST_CASE("policies: a repeated proposal is refused again, without the data") {
  guarded f;
  f.copy(1);
  auto command = f.publish("good");
  command.set_client(1);
  command.set_sequence(1);
  f.validate(f.apply(command).result);
  const auto repeated = f.apply(command).result;
  CHECK(repeated.reason == error_reason::validation_required);
  CHECK(repeated.data.empty());
  CHECK(f.load() == nullptr);
}

TEST_CASE("policies: verdicts, removals and policies are limited") {
  guarded f;
  f.copy(1);
  for (int number = 0; number < 6'000; ++number)
    f.propose(f.publish("bad " + std::to_string(number)));
  CHECK(f.rows_in(policies::verdict_table) <= 2 * 4'096 + 1);

  f.copy(2, true);
  f.now += std::uint64_t{8} * 24 * 3'600'000;
  for (int number = 0; number < 1'000; ++number)
    REQUIRE(f.set(policies::conflux_scope(std::to_string(number))).code
            == errc::ok);
  CHECK(f.rows_in(policies::stamp_table::id) == 1'000);
  CHECK(f.set(policies::conflux_scope("more")).code == errc::out_of_range);
  CHECK(f.set(policies::conflux_scope("0")).code == errc::ok);
}

TEST_CASE("policies: an invalid canary is not promoted") {
  guarded f;
  pb::conflux::Change change;
  auto& name = *change.mutable_create()->mutable_config()->mutable_name();
  name.set_tenant("acme");
  name.set_app("shop");
  name.set_env("prod");
  name.set_name("a");
  change.mutable_create()->mutable_first()->set_content("good");
  const auto id = f.conflux(change).id;
  change.mutable_act()->set_config(id);
  auto& canary = *change.mutable_act()->mutable_plan()->mutable_publish();
  canary.mutable_fresh()->set_content("bad");
  canary.add_canary_labels()->set_name("zone");
  canary.mutable_canary_labels(0)->set_value("a");
  canary.set_make_default_after_mins(1);
  REQUIRE(f.conflux(change).code == errc::ok);
  const auto waiting = [&] {
    f.now += 60'000;
    change.set_promote(id);
    REQUIRE(f.conflux(change).code == errc::ok);
    return model::releases::config_with(f.state, id)->promoted_version();
  };

  const auto scope = policies::conflux_scope("acme");
  f.set(scope);
  CHECK(waiting() == 2);
  CHECK(f.rows_in(policies::held_table::id) == 1);
  wire::Change removal;
  *removal.mutable_remove()->mutable_scope() = scope;
  f.change(removal);
  CHECK(waiting() == 0);
  CHECK(f.rows_in(policies::held_table::id) == 0);
}

TEST_CASE("policies: valid writes have the same effect as without a policy") {
  std::mt19937 random(55);
  guarded with;
  guarded without;
  with.copy(1);
  for (int step = 0; step < 2'000; ++step) {
    const bool is_valid = random() % 3 != 0;
    const auto content =
        (is_valid ? "good " : "bad ") + std::to_string(random() % 5);
    const auto gray = "tag_" + std::to_string(random() % 3);
    const std::array commands{with.publish(content), with.gray(gray, content),
                              with.remove(), with.gray_remove(gray)};
    const auto kind = random() % commands.size();
    const bool is_accepted = with.propose(commands.at(kind)).code == errc::ok;
    REQUIRE(is_accepted == (is_valid || kind >= 2));
    // Equal log indexes give equal IDs and revisions.
    without.last = with.last - 1;
    if (is_accepted)
      without.apply(commands.at(kind));
    test::check_same(with.load(), without.load());
  }
  CHECK(with.history().size() == without.history().size());
}
