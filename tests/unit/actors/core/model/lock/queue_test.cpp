#include <algorithm>
#include <random>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "actors/core/model/lock/rows.hpp"
#include "tests/harness/support/map_state.hpp"

using namespace muster;
using model::lock_domain;
using pb::LockChange;

namespace {

LockChange by(const std::string& owner, LockChange::Kind kind) {
  LockChange change;
  change.set_kind(kind);
  change.set_space("public");
  change.set_key("k");
  change.set_type(pb::LOCK_REENTRANT);
  change.set_owner(owner);
  change.set_connection("first");
  change.set_ttl_ms(1'000);
  change.set_waits(true);
  return change;
}

struct queued_lock {
  test::map_state state;
  log_index index;

  model::outcome apply(const LockChange& change) {
    REQUIRE(lock_domain::check(change));
    index = index.next();
    return lock_domain::apply({0, partition_id{0}, index, state}, change)
        .result;
  }

  /// The lock's row or that of a waiter; empty if it is absent or expired.
  pb::LockRecord row(const std::string& waiter = {}) const {
    pb::LocksRead query;
    query.set_space("public");
    query.set_key("k");
    query.set_type(pb::LOCK_REENTRANT);
    query.set_waiter(waiter);
    pb::Locks found;
    lock_domain::query(state, query, found);
    return found.rows().empty() || found.rows(0).is_expired() ? pb::LockRecord{}
                                                              : found.rows(0);
  }

  void expire(const pb::LockRecord& record) {
    LockChange sweep;
    sweep.set_kind(LockChange::SWEEP);
    sweep.add_expired(record.version());
    apply(sweep);
  }
};

/// A fair reentrant lock, to compare with.
struct reference_lock {
  std::string holder;
  std::uint32_t holds = 0;
  std::vector<std::string> queue;

  bool acquire(const std::string& owner, bool waits) {
    if (holds > 0 ? holder == owner : queue.empty() || queue[0] == owner) {
      holder = owner;
      ++holds;
      std::erase(queue, owner);
      return true;
    }
    if (waits && std::ranges::count(queue, owner) == 0)
      queue.push_back(owner);
    return false;
  }

  bool release(const std::string& owner) {
    if (holds == 0 || holder != owner)
      return false;
    --holds;
    return true;
  }
};

} // namespace

TEST_CASE_FIXTURE(queued_lock, "random commands agree with a fair lock") {
  const std::vector<std::string> owners{"a", "b", "c", "d"};
  std::mt19937 random(7);
  reference_lock expected;
  for (int step = 0; step < 3'000; ++step) {
    CAPTURE(step);
    const auto& owner = owners[random() % owners.size()];
    const auto choice = random() % 12;
    if (choice < 4) {
      auto change = by(owner, LockChange::ACQUIRE);
      change.set_waits(choice > 0);
      REQUIRE((apply(change).id != 0) == expected.acquire(owner, choice > 0));
    } else if (choice < 8) {
      REQUIRE((apply(by(owner, LockChange::RELEASE)).id != 0)
              == expected.release(owner));
    } else if (choice == 8) {
      apply(by(owner, LockChange::CANCEL_WAIT));
      std::erase(expected.queue, owner);
    } else if (choice == 9) {
      expire(row(owner));
      std::erase(expected.queue, owner);
    } else if (choice == 10) {
      const auto before = row(owner);
      apply(by(owner, LockChange::RENEW_WAIT));
      expire(before);
    } else {
      expire(row());
      expected.holds = 0;
    }
    REQUIRE(row().holds() == expected.holds);
    REQUIRE(model::count_locks(state, "waiting") == expected.queue.size());
    const bool has_next = expected.holds == 0 && !expected.queue.empty();
    for (const auto& name : owners)
      REQUIRE(row(name).is_next() == (has_next && expected.queue[0] == name));
  }
  expire(row());
  for (const auto& owner : owners)
    expire(row(owner));
  apply(by("a", LockChange::ACQUIRE));
  apply(by("a", LockChange::RELEASE));
  CHECK(state.rows.empty());
  CHECK(state.scans == 0);
}

TEST_CASE_FIXTURE(queued_lock, "an old connection removes nothing") {
  apply(by("a", LockChange::ACQUIRE));
  apply(by("b", LockChange::ACQUIRE));
  for (auto moved :
       {by("a", LockChange::RENEW), by("b", LockChange::ACQUIRE)}) {
    moved.set_connection("second");
    apply(moved);
  }
  apply(by("a", LockChange::DISCONNECT));
  apply(by("b", LockChange::CANCEL_WAIT));
  CHECK(row().owner() == "a");
  CHECK(row("b").is_waiter());
}

TEST_CASE_FIXTURE(queued_lock, "a hold that the client missed is not counted") {
  apply(by("a", LockChange::ACQUIRE));
  auto again = by("a", LockChange::ACQUIRE);
  again.set_client_holds(0);
  apply(again);
  CHECK(row().holds() == 1);
  // Another connection does not know the holds from before it.
  again.set_connection("second");
  apply(again);
  CHECK(row().holds() == 2);
}

TEST_CASE_FIXTURE(queued_lock, "the number of waiters is limited") {
  apply(by("holder", LockChange::ACQUIRE));
  apply(by("0", LockChange::ACQUIRE));
  SUBCASE("for one lock") {
    for (int i = 1; i < lock_domain::queue_length_max; ++i)
      REQUIRE(apply(by(std::to_string(i), LockChange::ACQUIRE)).code
              == errc::ok);
  }
  SUBCASE("for all locks") {
    add_to_count(state, model::locks_by_state::id, "waiting",
                 int{lock_domain::waiters_max} - 1);
  }
  CHECK(apply(by("late", LockChange::ACQUIRE)).code
        == errc::resource_exhausted);
  CHECK(apply(by("0", LockChange::ACQUIRE)).code == errc::ok);
}

TEST_CASE_FIXTURE(queued_lock, "a page has all types of its last key") {
  auto change = by("a", LockChange::ACQUIRE);
  apply(change);
  change.set_type(pb::LOCK_NON_REENTRANT);
  apply(change);
  pb::LocksRead query;
  query.set_space("public");
  query.set_from_key("");
  query.set_limit(1);
  pb::Locks found;
  lock_domain::query(state, query, found);
  CHECK(found.rows_size() == 2);
}

TEST_CASE("a plain lock's command cannot use what old members lack") {
  auto change = by("a", LockChange::ACQUIRE);
  CHECK(lock_domain::command_set_of(change) == 9);
  change.set_type(pb::LOCK_PLAIN);
  CHECK(lock_domain::command_set_of(change) == 5);
  CHECK_FALSE(lock_domain::check(change));
}
