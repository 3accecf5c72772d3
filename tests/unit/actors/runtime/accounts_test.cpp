// What a node knows of its accounts goes with partition 0's tables, whoever
// dies.
#include <doctest/doctest.h>

#include <cstddef>
#include <memory>
#include <string>

#include "actors/core/accounts/table_snapshot.hpp"
#include "actors/core/model/difference.hpp"
#include "actors/runtime/accounts/account_cache.hpp"
#include "tests/harness/support/account_commands.hpp"
#include "tests/unit/actors/runtime/naming_harness.hpp"
#include "tests/unit/actors/runtime/whole_node.hpp"

using namespace muster;
using namespace muster::test;

namespace {

std::shared_ptr<const pb::Command> shared(pb::Command command) {
  return std::make_shared<const pb::Command>(std::move(command));
}

struct kept_accounts : naming_node {
  api::account_cache_actor table_actor;

  kept_accounts() { start(); }
  ~kept_accounts() {
    kill(table_actor);
    run();
  }

  void keep() {
    table_actor = runtime::spawn_account_cache(system, context);
    run();
  }
  result<model::outcome> change(pb::Command command) {
    return ask<model::outcome>(
        table_actor, api::change_accounts{{}, shared(std::move(command))});
  }
  /// Notifies nobody.
  void change_silently(const pb::Command& command) {
    meta.applied = meta.applied.next();
    REQUIRE(model::apply(command, partition_id{0}, meta.applied, meta.tables)
                .result.code
            == errc::ok);
  }
  std::size_t users() const {
    return context.account_snapshot.load()->users().size();
  }
  bool knows(const std::string& user) const {
    return context.account_snapshot.load()->users().find(user) != nullptr;
  }
};

} // namespace

TEST_CASE_FIXTURE(kept_accounts, "accounts: a write returns once it is "
                                 "visible") {
  CHECK(context.account_snapshot.load() == nullptr);
  keep();
  REQUIRE(context.account_snapshot.load());
  CHECK(users() == 0);
  const auto done = change(user_put("bob"));
  REQUIRE(done);
  CHECK(done->code == errc::ok);
  CHECK(knows("bob"));
  CHECK(change(user_put("bob"))->code == errc::already_exists);
  // By anybody else.
  REQUIRE(ask<model::outcome>(replica,
                              api::propose{{}, shared(user_remove("bob"))}));
  CHECK_FALSE(knows("bob"));
}

TEST_CASE_FIXTURE(kept_accounts,
                  "accounts: the actor loads tables of any size") {
  for (int n = 0; n < 2'500; ++n)
    change_silently(user_put("user" + std::to_string(n)));
  change_silently(role_bind("dev", "user7"));
  change_silently(permission_put("dev", "*:*:*", "r"));
  keep();
  CHECK(users() == 2'500);
  const auto who = context.account_snapshot.load()->directory()->find("user7");
  REQUIRE(who);
  CHECK(access::caller{.who = who, .from = {}}.may(access::action::read,
                                                   "public:g:config/a"));
}

TEST_CASE_FIXTURE(kept_accounts,
                  "accounts: the old snapshot stays until a new actor replaces "
                  "it") {
  keep();
  REQUIRE(change(user_put("bob")));
  kill(table_actor);
  run();
  CHECK(context.owners.row_subscribers().empty());
  REQUIRE(
      ask<model::outcome>(replica, api::propose{{}, shared(user_put("eve"))}));
  CHECK(knows("bob"));
  CHECK_FALSE(knows("eve"));
  keep();
  CHECK(knows("bob"));
  CHECK(knows("eve"));
}

TEST_CASE_FIXTURE(kept_accounts, "accounts: unreported changes are detected") {
  keep();
  const auto before = meta.tables;
  change_silently(user_put("bob"));
  runtime::notify_row_subscribers(context, partition_id{1});
  run();
  CHECK_FALSE(knows("bob"));
  SUBCASE("after a snapshot") {
    model::visit_differences(before, meta.tables, partition_id{0}, meta.applied,
                             meta.route);
    run();
  }
  SUBCASE("after unknown changes") {
    runtime::notify_row_subscribers(context, partition_id{0});
    run();
  }
  SUBCASE("after the table reader died") {
    kill(tables);
    run();
    tables = system.spawn(run_tables, &meta);
    pass(milliseconds{1'000});
  }
  CHECK(knows("bob"));
  CHECK(change(user_put("eve")));
  CHECK(knows("eve"));
}

TEST_CASE("accounts: a node has none until there is a user") {
  whole_node f;
  REQUIRE(f.node->account_snapshot());
  CHECK(f.node->accounts() == nullptr);
  caf::scoped_actor self{f.node->system()};
  bool is_done = false;
  self->request(f.node->account_cache(), deadline,
                api::change_accounts{{}, shared(user_put("bob"))})
      .receive([&](const model::outcome& o) { is_done = o.code == errc::ok; },
               [](const caf::error&) {});
  REQUIRE(is_done);
  REQUIRE(f.node->accounts());
  CHECK(f.node->accounts()->find("bob"));
}
