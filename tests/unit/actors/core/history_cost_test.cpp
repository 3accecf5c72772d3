// A write or a list reads as many rows at ten times the history. Apollo's
// releases have this test beside their retention.
#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <string>

#include "actors/core/model/changes/domain.hpp"
#include "actors/core/model/changes/policy_domain.hpp"
#include "actors/core/model/conflux/domain.hpp"
#include "actors/core/model/memquorum/domain.hpp"
#include "actors/core/model/policy/rules.hpp"
#include "tests/unit/actors/core/model_fixture.hpp"

using namespace muster;

namespace {

constexpr std::uint32_t page_rows = 10;

struct aging_partition : test::model_fixture {
  template <class Domain, class Body>
  model::outcome write(const Body& body) {
    pb::Command command;
    model::pack(Domain::number, body, command);
    auto done = apply(command).result;
    REQUIRE_MESSAGE(done.code == errc::ok, done.message);
    return done;
  }

  template <class Domain, class Found, class Query>
  Found read(const Query& query) const {
    Found found;
    Domain::query(state, query, found);
    return found;
  }

  /// Each round adds to the history, and reads the newest part of it.
  template <class Round>
  void check_constant_cost(const Round& round) {
    constexpr std::size_t short_history = 2 * std::size_t{page_rows};
    std::size_t rounds = 0;
    const auto rows_read_in = [&](std::size_t last_round) {
      for (; rounds <= last_round; ++rounds) {
        state.gets = state.visited = 0;
        ++now;
        round(std::to_string(rounds));
      }
      return state.gets + state.visited;
    };
    const auto early = rows_read_in(short_history);
    CHECK(early >= page_rows);
    CHECK(rows_read_in(10 * short_history) == early);
  }
};

} // namespace

TEST_CASE_FIXTURE(aging_partition, "history cost: Nacos configs") {
  check_constant_cost([this](const std::string& content) {
    apply(publish(content));
    apply(gray("beta", content));
    apply(gray_remove("beta"));
    apply(remove());
    history(page_rows);
  });
}

TEST_CASE_FIXTURE(aging_partition, "history cost: change requests") {
  using model::change_domain;
  const auto scope = model::policies::nacos_scope("public");
  pb::policies::Change policy;
  *policy.mutable_copy()->mutable_stamp()->mutable_scope() = scope;
  policy.mutable_copy()->mutable_stamp()->set_revision(1);
  policy.mutable_copy()->mutable_approval()->set_role("team");
  policy.mutable_copy()->mutable_approval()->set_count(1);
  write<model::policy_domain>(policy);
  check_constant_cost([&](const std::string& content) {
    pb::changes::Operation operation;
    *operation.mutable_target() =
        model::changes::target_named(scope, "g/d").value();
    operation.mutable_by()->set_name("ann");
    operation.set_request(to_bytes(publish(content)));
    const auto id = write<change_domain>(operation).id;
    operation.mutable_by()->set_name("bob");
    operation.mutable_by()->set_role("team");
    operation.mutable_decision()->set_change(id);
    operation.mutable_decision()->set_to(pb::changes::Change::APPROVED);
    write<change_domain>(operation);
    pb::changes::Read query;
    query.mutable_list()->set_id_max(UINT64_MAX);
    query.mutable_list()->set_limit(page_rows);
    for (const bool with_ended : {false, true}) {
      query.mutable_list()->set_with_ended(with_ended);
      read<change_domain, pb::changes::Found>(query);
    }
  });
}

TEST_CASE_FIXTURE(aging_partition, "history cost: Conflux") {
  using model::releases_domain;
  pb::conflux::Change creation;
  auto& created = *creation.mutable_create()->mutable_config();
  created.mutable_name()->set_tenant("acme");
  write<releases_domain>(creation);
  check_constant_cost([this](const std::string& content) {
    pb::conflux::Change change;
    change.set_idempotency_key(content);
    change.mutable_act()->set_config(1);
    auto& plan = *change.mutable_act()->mutable_plan();
    plan.mutable_publish()->mutable_fresh()->set_content(content);
    write<releases_domain>(change);
    change.clear_idempotency_key();
    plan.mutable_rollback()->set_version(1);
    write<releases_domain>(change);
    pb::conflux::Read query;
    query.set_id(1);
    query.set_limit(page_rows);
    query.set_versions(true);
    read<releases_domain, pb::conflux::Found>(query);
    query.mutable_resolve();
    read<releases_domain, pb::conflux::Found>(query);
  });
}

TEST_CASE_FIXTURE(aging_partition, "history cost: MemQuorum streams") {
  using model::memory_domain;
  check_constant_cost([this](const std::string& content) {
    pb::memory::Change change;
    change.mutable_append()->mutable_entry()->set_value(content);
    const auto offset = write<memory_domain>(change).id;
    change.mutable_turn()->set_group("readers");
    change.mutable_turn()->set_member(1);
    change.mutable_turn()->set_next(offset);
    write<memory_domain>(change);
    pb::memory::Read query;
    query.mutable_entries()->set_from(offset / 2);
    query.mutable_entries()->set_count(page_rows);
    read<memory_domain, pb::memory::Found>(query);
    query.set_topics(true);
    read<memory_domain, pb::memory::Found>(query);
  });
}
