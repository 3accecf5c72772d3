#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>

#include <doctest/doctest.h>

#include "actors/api/accounts.hpp"
#include "actors/core/accounts/table_snapshot.hpp"
#include "actors/core/base/atomic_ptr.hpp"
#include "actors/core/model/answer.hpp"
#include "actors/core/model/apply.hpp"
#include "actors/support/accounts/passwords.hpp"
#include "actors/support/accounts/tokens.hpp"
#include "muster/query.pb.h"
#include "tests/harness/support/account_commands.hpp"
#include "tests/harness/support/map_state.hpp"

/// Accounts for tests of what asks them.
namespace muster::test {

/// Tests do not wait for hashes.
inline constexpr int quick_cost = 4;

/// What a node knows that has these tables.
inline api::account_snapshot_ptr read_accounts(const state_reader& state) {
  pb::Query query;
  query.mutable_account_rows()->set_limit(1'000);
  pb::Answer answer;
  REQUIRE(model::answer(state, query, answer));
  REQUIRE(answer.account_rows().next().key().empty());
  return std::make_shared<const accounts::table_snapshot>(
      accounts::table_snapshot{}.with(answer.account_rows()));
}

inline accounts::signing_key test_key(char of = 'k') {
  return accounts::signing_key::read("key", std::string(48, of)).value();
}

/// Users, roles and permissions, changed by the real state machine. One thread
/// changes them, any may read the book.
class account_tables {
public:
  model::outcome change(const pb::Command& command) {
    auto done =
        model::apply(command, partition_id{0}, log_index{++index_}, state_);
    table_snapshot_.store(read_accounts(state_));
    return std::move(done.result);
  }
  void apply(const pb::Command& command) {
    REQUIRE(change(command).code == errc::ok);
  }
  void put_user(const std::string& name, const std::string& password,
                pb::UserPut::Mode mode = pb::UserPut::CREATE) {
    apply(user_put(name, mode,
                   accounts::hash_password(password, quick_cost).value()));
  }
  /// A user with a role of its own that may do that.
  void put_user_who_may(const std::string& name, const std::string& resource,
                        const std::string& action) {
    put_user(name, "password of " + name);
    apply(role_bind("role-of-" + name, name));
    apply(permission_put("role-of-" + name, resource, action));
  }

  api::account_snapshot_ptr table_snapshot() const {
    return table_snapshot_.load();
  }

  /// A token as the user gets one at that time.
  std::string token_of(const std::string& user, wall_time now,
                       const accounts::signing_key& key = test_key()) const {
    const auto known = table_snapshot()->users().find(user);
    REQUIRE(known);
    return accounts::tokens(key, {}, std::chrono::hours(5))
        .make(user, known->credentials, now);
  }

private:
  map_state state_;
  std::uint64_t index_ = 0;
  atomic_ptr<api::account_snapshot_ptr> table_snapshot_{
      std::make_shared<const accounts::table_snapshot>()};
};

} // namespace muster::test
