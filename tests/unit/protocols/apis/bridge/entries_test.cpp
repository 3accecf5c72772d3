// Plans for entries, and how the state machine stores and protects them.
#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "actors/core/mirror/backlog.hpp"
#include "actors/core/model/bridge/domain.hpp"
#include "actors/core/model/federation/rules.hpp"
#include "protocols/apis/bridge/rules/cutover.hpp"
#include "protocols/apis/bridge/rules/entries.hpp"
#include "tests/unit/actors/core/model_fixture.hpp"

using namespace muster;
using namespace muster::bridge;

namespace {

void set_digest(digest_map& digests, const std::string& digest) {
  if (!digest.empty())
    digests["g/a"] = digest;
}

struct bridge_model : test::model_fixture {
  errc run(wire::Change change) {
    change.set_id("b-1");
    return model::bridge_domain::apply(
               {now, partition, log_index{++last}, state}, change)
        .result.code;
  }

  errc protect(bool is_read_only) {
    wire::Change change;
    change.mutable_protection()->set_space("public");
    change.mutable_protection()->set_is_read_only(is_read_only);
    change.mutable_protection()->add_shared_groups("shared");
    return run(change);
  }

  errc copy(const std::string& digest, const std::string& expected) {
    wire::Change change;
    auto& write = *change.mutable_write();
    write.set_space("public");
    write.set_group("g");
    write.set_name("copied");
    write.set_expected(expected);
    write.mutable_value()->set_digest(digest);
    return run(change);
  }

  bool accepts(const std::string& group, const std::string& data_id = "d") {
    auto command = publish("text");
    command.mutable_config_publish()->mutable_key()->set_group(group);
    command.mutable_config_publish()->mutable_key()->set_data_id(data_id);
    return apply(command).result.code == errc::ok;
  }

  void set_home(const std::string& datacenter) {
    pb::federation::Change::Homes homes;
    homes.add_homes()->set_space("public");
    homes.mutable_homes(0)->set_datacenter(datacenter);
    model::federated::mark_homes({now, partition, log_index{++last}, state},
                                 homes);
  }
};

} // namespace

TEST_CASE("no plan loses a version that the other side has not seen") {
  const std::string digests[] = {"", "1", "2", "3"};
  for (unsigned bits = 0; bits < 256; ++bits) {
    CAPTURE(bits);
    const auto& base = digests[bits % 4];
    const auto& theirs = digests[bits / 4 % 4];
    const auto& ours = digests[bits / 16 % 4];
    entry_comparison input;
    set_digest(input.bases, base);
    set_digest(input.remote.digests, theirs);
    set_digest(input.muster.digests, ours);
    input.writable = bits / 64 % 2 == 0 ? wire::REMOTE : wire::MUSTER;
    if (bits >= 128)
      input.shared_groups.emplace_back("g");
    const auto steps = plan_entries(input);
    REQUIRE(steps.empty() == (theirs == base && ours == base));
    for (const auto& step : steps) {
      const auto& replaced = step.target == wire::MUSTER ? ours : theirs;
      CHECK(step.target_digest == replaced);
      CHECK((step.action == entry_action::record) == (theirs == ours));
      if (step.action == entry_action::copy)
        CHECK((replaced.empty() || replaced == base));
      if (step.target == input.writable)
        CHECK((bits >= 128 && replaced == base));
      if (step.target == wire::MUSTER && input.writable == wire::MUSTER)
        CHECK(!step.source_digest.empty());
    }
    input.remote.skipped["g/a"] = "a lock";
    CHECK(plan_entries(input).empty());
  }
}

TEST_CASE("the removal of more than half of the entries is held") {
  entry_comparison input;
  for (int number = 0; number < 20; ++number) {
    input.bases[std::to_string(number)] = "1";
    if (number < 10)
      input.remote.digests[std::to_string(number)] = "1";
  }
  input.muster.digests = input.bases;
  CHECK(!plan_entries(input).at(0).is_held);
  input.remote.digests.erase("0");
  CHECK(plan_entries(input).at(0).is_held);
  input.bases["0"].insert(0, 1, held_mark);
  input.remote.digests = input.muster.digests;
  CHECK(plan_entries(input).at(0).action == entry_action::record);
  input.remote.digests.erase("0");
  CHECK(plan_entries(input).at(0).is_held);
}

TEST_CASE("a mass change is measured within its group") {
  entry_comparison input;
  for (int number = 0; number < 100; ++number)
    input.bases[(number < 6 ? "mapping/" : "other/") + std::to_string(number)] =
        "1";
  input.muster.digests = input.remote.digests = input.bases;
  const auto held = [&input] {
    return std::ranges::count_if(plan_entries(input), &entry_step::is_held);
  };
  const auto change = [&input](int count, const std::string& digest) {
    for (int number = 0; number < count; ++number) {
      const auto key = "mapping/" + std::to_string(number);
      input.remote.digests.erase(key);
      if (!digest.empty())
        input.remote.digests[key] = digest;
    }
  };
  for (const auto* digest : {"", "2"}) {
    change(3, digest);
    CHECK(held() == 0);
    change(5, digest);
    CHECK(held() == 5);
    change(6, "1");
  }
  input.bases["mapping/0"].insert(0, 1, held_write_mark);
  change(2, "2");
  CHECK(held() == 1);
}

TEST_CASE("the longest prefix that was cut over decides") {
  wire::Bridge stored;
  stored.add_scopes()->set_name("app/");
  const auto cut_over = [&stored](const std::string& name, wire::Side side) {
    const auto plan = plan_cutover(stored, {name}, side, true);
    REQUIRE(plan);
    *stored.mutable_scopes(0) = plan->scopes.at(0);
    return plan->names();
  };
  const auto& scope = stored.scopes(0);
  CHECK(cut_over("app/a/", wire::REMOTE).empty());
  CHECK(cut_over("app/a/", wire::MUSTER) == std::vector<std::string>{"app/a/"});
  CHECK(cut_over("app/a/b/", wire::MUSTER).empty());
  CHECK(!cut_over("app/a/b/", wire::REMOTE).empty());
  CHECK((scope.writable() == wire::REMOTE && scope.parts_size() == 2));
  CHECK(!cut_over("app/", wire::MUSTER).empty());
  CHECK((scope.writable() == wire::MUSTER && scope.parts_size() == 0));
  CHECK(!plan_cutover(stored, {"other/"}, wire::MUSTER, true));
  CHECK(!plan_cutover(stored, {"app/a/"}, wire::MUSTER, false));
}

TEST_CASE("the SQL mirror follows bridged configs, but not keys") {
  for (const std::string space : {"public", ""}) {
    wire::Change change;
    change.mutable_write()->set_space(space);
    change.mutable_write()->set_name("a");
    pb::Command command;
    model::pack(model::bridge_domain::number, change, command);
    mirror::backlog changes(partition_id{1}, log_index{1});
    CHECK(changes.note(command, log_index{2}) == !space.empty());
  }
}

TEST_CASE_FIXTURE(bridge_model, "only the bridge writes what it protects") {
  protect(true);
  CHECK(copy("1", "") == errc::ok);
  CHECK(copy("2", "") == errc::aborted);
  CHECK(!accepts("g"));
  CHECK(accepts("shared"));
  CHECK(accepts("g", "cipher-a"));
  now += 10;
  protect(false);
  now -= 5;
  CHECK(protect(true) == errc::aborted);
  CHECK(accepts("g"));
}

TEST_CASE_FIXTURE(bridge_model, "bridges and datacenters keep their refusals") {
  protect(true);
  set_home("");
  CHECK(!accepts("g"));
  set_home("dc2");
  CHECK(!accepts("shared"));
  CHECK(copy("1", "") == errc::failed_precondition);
  protect(false);
  CHECK(!accepts("g"));
}
