// Keys: what is written, when it counts as changed, and locks.
#include <doctest/doctest.h>

#include "tests/unit/actors/core/catalog/tables.hpp"

using namespace muster;
using namespace muster::test;

TEST_CASE_FIXTURE(catalog_tables, "kv: a write that changes nothing moves no "
                                  "index") {
  CHECK(kv(verb::SET, "a", "1").empty());
  CHECK(read("a")->create_index() == 1);
  CHECK(kv(verb::SET, "a", "1").empty());
  CHECK(read("a")->modify_index() == 1);
  CHECK(kv(verb::SET, "a", "2").empty());
  CHECK(read("a")->modify_index() == 3);
  CHECK(read("a")->create_index() == 1);
}

TEST_CASE_FIXTURE(catalog_tables, "kv: check-and-set") {
  CHECK(kv(verb::CAS, "a", "1", "", 7)
        == R"(failed to set key "a", index is stale)");
  CHECK(kv(verb::CAS, "a", "1").empty());
  CHECK(kv(verb::CAS, "a", "2") == R"(failed to set key "a", index is stale)");
  const auto at = read("a")->modify_index();
  CHECK(kv(verb::CAS, "a", "2", "", at).empty());
  CHECK(kv(verb::DELETE_CAS, "a", "", "", at)
        == R"(failed to delete key "a", index is stale)");
  CHECK(kv(verb::DELETE_CAS, "a", "", "", read("a")->modify_index()).empty());
  CHECK_FALSE(read("a"));
  CHECK(kv(verb::DELETE_CAS, "a", "", "", 7).empty());
}

TEST_CASE_FIXTURE(catalog_tables, "kv: a lock is held by one session") {
  host("h");
  session("one", "h");
  session("two", "h");
  CHECK(kv(verb::LOCK, "a", "x") == "missing session");
  CHECK(kv(verb::LOCK, "a", "x", "no") == R"(invalid session "no")");
  CHECK(kv(verb::LOCK, "a", "x", "one").empty());
  CHECK(read("a")->lock_index() == 1);
  CHECK(read("a")->session() == "one");
  CHECK(kv(verb::LOCK, "a", "y", "two")
        == R"(failed to lock key "a", lock is already held)");
  CHECK(kv(verb::LOCK, "a", "y", "one").empty());
  CHECK(read("a")->lock_index() == 1);
  CHECK(read("a")->value() == "y");
  const std::string not_ours =
      R"(failed to unlock key "a", lock isn't held, or is held by another )"
      R"(session)";
  CHECK(kv(verb::UNLOCK, "a", "", "two") == not_ours);
  CHECK(kv(verb::UNLOCK, "a", "z", "one").empty());
  CHECK(read("a")->value() == "z");
  CHECK(kv(verb::UNLOCK, "a", "z", "one") == not_ours);
  CHECK(kv(verb::LOCK, "a", "", "two").empty());
  CHECK(read("a")->lock_index() == 2);
}

// A lock is only advice.
TEST_CASE_FIXTURE(catalog_tables, "kv: a plain write keeps the lock and resets "
                                  "its count") {
  host("h");
  session("one", "h");
  kv(verb::LOCK, "a", "x", "one");
  CHECK(kv(verb::SET, "a", "y").empty());
  CHECK(read("a")->session() == "one");
  CHECK(read("a")->lock_index() == 0);
  CHECK(kv(verb::DELETE, "a").empty());
  CHECK(lives("one"));
  end("one");
  CHECK_FALSE(read("a"));
}

TEST_CASE_FIXTURE(catalog_tables, "kv: prefixes match text, not folders") {
  for (const char* key : {"foo", "foobar", "foo/a", "fo", "g"})
    kv(verb::SET, key, "1");
  const auto tree = txn(kv_op(verb::GET_TREE, "foo"));
  REQUIRE(tree.rows_size() == 3);
  CHECK(tree.rows(0).key() == "foo");
  CHECK(tree.rows(1).key() == "foo/a");
  CHECK(tree.rows(2).kv().value() == "1");
  CHECK(kv(verb::DELETE_TREE, "foo").empty());
  CHECK(state.count(catalog::kv_table::id) == 2);
}

TEST_CASE_FIXTURE(catalog_tables, "txn: all of it, or nothing") {
  kv(verb::SET, "a", "1");
  const auto before = state.rows;
  const auto failed =
      txn(kv_op(verb::SET, "n", "1"), kv_op(verb::GET, "none"),
          kv_op(verb::CHECK_NOT_EXISTS, "a"),
          kv_op(verb::CHECK_INDEX, "a", "", "", 9),
          kv_op(verb::CHECK_INDEX, "none"), kv_op(verb::CHECK_SESSION, "none"),
          kv_op(verb::CHECK_SESSION, "a", "", "s"), kv_op(verb::GET, "n"));
  CHECK(failed.rows().empty());
  REQUIRE(failed.failures_size() == 6);
  const char* const expected[] = {
      R"(key "none" doesn't exist)",
      R"(key "a" exists)",
      R"(failed index check for key "a", current modify index 1 != 9)",
      R"(failed to check index, key "none" doesn't exist)",
      R"(failed to check session, key "none" doesn't exist)",
      R"(failed session check for key "a", current session "" != "s")"};
  for (int at = 0; at < 6; ++at) {
    CHECK(failed.failures(at).op() == static_cast<unsigned>(at + 1));
    CHECK(failed.failures(at).why() == expected[at]);
    CHECK(failed.failures(at).is_condition());
  }
  CHECK(state.rows == before);
}

TEST_CASE_FIXTURE(catalog_tables, "txn: each sees what those before it did, at "
                                  "one index") {
  const auto done =
      txn(kv_op(verb::SET, "a", "1"), kv_op(verb::SET, "b", "2"),
          kv_op(verb::GET, "a"), kv_op(verb::DELETE, "b"),
          kv_op(verb::GET_OR_EMPTY, "b"), kv_op(verb::GET_TREE, ""));
  REQUIRE(done.rows_size() == 5);
  CHECK(done.rows(0).kv().value().empty());
  CHECK(done.rows(2).kv().value() == "1");
  CHECK(done.rows(3).key() == "b");
  CHECK(done.rows(3).kv().modify_index() == 0);
  CHECK(done.rows(4).key() == "a");
  CHECK(read("a")->modify_index() == index);
  CHECK_FALSE(read("b"));
}

TEST_CASE_FIXTURE(catalog_tables, "kv: after a session ended, nobody may lock "
                                  "its keys for a while") {
  host("h");
  session("one", "h", 15'000);
  session("two", "h");
  kv(verb::LOCK, "a", "x", "one");
  CHECK(end("one").existed);
  CHECK(read("a")->session().empty());
  CHECK(read("a")->lock_index() == 1);
  now_ms += 14'999;
  CHECK(kv(verb::LOCK, "a", "x", "two")
        == R"(failed to lock key "a" due to lock delay)");
  now_ms += 1;
  CHECK(kv(verb::LOCK, "a", "x", "two").empty());
  // An hour would let nobody take over.
  session("long", "h", 3'600'000);
  kv(verb::LOCK, "b", "x", "long");
  end("long");
  now_ms += 60'000;
  CHECK(kv(verb::LOCK, "b", "x", "two").empty());
}

TEST_CASE_FIXTURE(catalog_tables, "kv: a log entry reports every read past the "
                                  "limit, a local read only the first") {
  constexpr std::size_t mib = std::size_t{1} << 20U;
  for (int i = 0; i < 17; ++i)
    kv(verb::SET, (i < 9 ? "a/" : "b/") + std::to_string(i),
       std::string(mib, 'x'));
  pb::Txn reads;
  for (const auto* prefix : {"a/", "b/", "a/", "", "b/"})
    *reads.add_ops() = kv_op(verb::GET_TREE, prefix);
  const auto logged = catalog::apply_txn(next(), reads);
  REQUIRE(logged.failures_size() == 2);
  CHECK(logged.failures(0).op() == 1);
  CHECK(logged.failures(1).op() == 3);
  const auto local =
      catalog::apply_txn(next(), reads, catalog::at_read_limit::stops);
  REQUIRE(local.failures_size() == 1);
  CHECK(local.failures(0).op() == 1);
  CHECK(local.rows().empty());
}
