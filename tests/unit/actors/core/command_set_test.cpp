// Commands of newer versions, the active command set, and reason codes.
#include <doctest/doctest.h>

#include <memory>
#include <string>

#include "actors/core/base/released_errors.hpp"
#include "actors/core/model/check.hpp"
#include "actors/core/model/config/ownership.hpp"
#include "actors/core/model/lock/domain.hpp"
#include "actors/core/model/memquorum/domain.hpp"
#include "actors/core/model/suspension/domain.hpp"
#include "muster/catalog.pb.h"
#include "muster/peer.pb.h"
#include "tests/unit/actors/core/model_fixture.hpp"

namespace muster::test {
namespace {

/// An empty message in field 1000, which no message of this version has.
const std::string future_field("\xC2\x3E\x00", 3);

pb::Command packed_bytes(std::uint32_t domain, const std::string& body) {
  pb::Command out;
  out.mutable_packed()->set_domain(domain);
  out.mutable_packed()->set_body(body);
  return out;
}

pb::Command resume_command() {
  pb::Resume body;
  body.set_integrations(1);
  pb::Command out;
  model::pack(model::suspension_domain::number, body, out);
  return out;
}

pb::Command as_logged(const pb::Command& command) {
  return *model::with_command_set(std::make_shared<pb::Command>(command));
}

} // namespace

TEST_CASE_FIXTURE(model_fixture,
                  "command sets: a newer version's command writes nothing") {
  pb::Command command;
  SUBCASE("a known kind in a newer set") {
    command = publish("text");
    command.set_command_set(model::newest_commands + 1);
  }
  SUBCASE("an unknown kind") {
    REQUIRE(command.ParseFromString(future_field));
  }
  SUBCASE("an unknown domain") {
    command = packed_bytes(9999, "");
  }
  SUBCASE("an unknown variant of a packed domain") {
    command = packed_bytes(model::memory_domain::number, future_field);
  }
  SUBCASE("an unknown change of the catalog") {
    command.set_catalog(future_field);
  }
  SUBCASE("the same within a batch") {
    pb::CatalogChange change;
    REQUIRE(
        change.mutable_batch()->add_changes()->ParseFromString(future_field));
    command.set_catalog(change.SerializeAsString());
  }
  SUBCASE("an unknown imported record") {
    command.set_imported(future_field);
  }
  command.set_client(1);
  command.set_sequence(1);
  CHECK(!model::check_known(command));
  const auto done = apply(command);
  CHECK(done.result.reason == error_reason::newer_command_set);
  CHECK(done.result.message.contains("run a newer version"));
  CHECK(state.rows.empty());
  // Such a command would stop every replica, so it never enters a log.
  CHECK(!model::check_command(command));
}

TEST_CASE_FIXTURE(model_fixture,
                  "command sets: what old logs can hold stops nothing") {
  pb::Command command;
  SUBCASE("no body") {
    command.set_time_ms(1);
  }
  SUBCASE("an empty packed body") {
    command = packed_bytes(model::lock_domain::number, "");
  }
  SUBCASE("an empty change of the catalog") {
    command.set_catalog("");
  }
  SUBCASE("an empty imported record") {
    command.set_imported("");
  }
  SUBCASE("a field that changes no outcome, as traceparent once was") {
    REQUIRE(command.ParseFromString(publish("text").SerializeAsString()
                                    + future_field));
  }
  CHECK(model::check_known(command));
  CHECK(apply(command).result.reason != error_reason::newer_command_set);
  CHECK(state.count(model::active_set_table) == 0);
}

TEST_CASE_FIXTURE(model_fixture,
                  "command sets: only a recorded set becomes active") {
  const auto released = publish("text");
  CHECK(as_logged(released).SerializeAsString()
        == released.SerializeAsString());
  apply(as_logged(released));
  CHECK(state.count(model::active_set_table) == 0);

  const auto logged = as_logged(resume_command());
  CHECK(logged.command_set() == model::suspension_domain::command_set);
  apply(logged);
  const auto active = [&] {
    std::string row;
    state.scan(model::active_set_table, {}, [&](auto, std::string_view value) {
      row = value;
      return false;
    });
    return model::read_active_set(row);
  };
  CHECK(active().value() == logged.command_set());
  model::activate_set(state, model::newest_commands + 1);
  apply(logged);
  CHECK(active().error().reason == error_reason::newer_command_set);
}

TEST_CASE_FIXTURE(model_fixture,
                  "error reasons: a repeated proposal keeps its reason") {
  model::set_owner_of_space(
      state, "public", {.kind = model::owner_kind::datacenter, .name = "east"});
  auto command = publish("text");
  command.set_client(1);
  command.set_sequence(1);
  const auto first = apply(command).result;
  CHECK(first.reason == error_reason::config_managed_elsewhere);
  const auto again = apply(command).result;
  CHECK(again.index == first.index);
  CHECK(again.to_error() == first.to_error());
}

TEST_CASE("error reasons: the text counts only for released versions") {
  const auto check = [](errc code, const char* text, error_reason expected) {
    CAPTURE(text);
    pb::Outcome sent;
    store_status(error{code, text}, sent);
    CHECK(reason_in(sent) == error_reason::none);
    sent.clear_reason();
    CHECK(reason_in(sent) == expected);
  };
  check(errc::failed_precondition,
        "member a:1 runs version 0.2.0, which does not support this write: "
        "update it first",
        error_reason::member_too_old);
  check(errc::unavailable,
        "member a:1 has not reported its version yet; try again",
        error_reason::member_version_unknown);
  check(errc::failed_precondition,
        "this config is managed by Apollo: change it there",
        error_reason::config_managed_elsewhere);
  check(errc::resource_exhausted, "the quota of tenant a is 5 configs",
        error_reason::tenant_quota);
  check(errc::resource_exhausted, "too many writes in progress",
        error_reason::none);
  pb::DedupeRecord success;
  store_status(model::outcome{}, success);
  CHECK(success.SerializeAsString().empty());
}

} // namespace muster::test
