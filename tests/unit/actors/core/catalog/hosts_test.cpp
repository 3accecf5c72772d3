// Hosts, services and checks: what changes which index, and what ends sessions.
#include <doctest/doctest.h>

#include "tests/unit/actors/core/catalog/tables.hpp"

using namespace muster;
using namespace muster::test;

namespace {

constexpr auto passing = pb::CheckRecord::PASSING;
constexpr auto warning = pb::CheckRecord::WARNING;
constexpr auto critical = pb::CheckRecord::CRITICAL;

/// Of a service's instances, checks and hosts.
std::uint64_t seen(const catalog_tables& t, std::string_view service) {
  return t.newest(catalog::index_of_service(service));
}

} // namespace

TEST_CASE_FIXTURE(catalog_tables, "hosts: an identical registration wakes no "
                                  "watcher") {
  host("h1");
  service("h1", "web-1", "web");
  check("h1", "c", passing, "web-1");
  const auto before = state.rows;
  host("h1");
  service("H1", "web-1", "web");
  check("h1", "c", passing, "web-1");
  CHECK(state.rows == before);
}

TEST_CASE_FIXTURE(catalog_tables, "hosts: a service is seen with its checks "
                                  "and its host, and no others") {
  host("h1");
  service("h1", "web-1", "web");
  service("h1", "db-1", "db");
  const auto db = seen(*this, "db");
  check("h1", "c", warning, "web-1");
  CHECK(seen(*this, "Web") == index);
  CHECK(seen(*this, "db") == db);
  check("h1", "of-host", passing);
  CHECK(seen(*this, "web") == index);
  CHECK(seen(*this, "db") == index);
  host("h1", "10.0.0.2");
  CHECK(seen(*this, "db") == index);
  host("h2");
  CHECK(seen(*this, "db") == index - 1);
  CHECK(newest(catalog::all_hosts) == index);
}

TEST_CASE_FIXTURE(catalog_tables, "hosts: the last instance leaves a mark") {
  host("h1");
  service("h1", "web-1", "web");
  service("h1", "web-2", "web");
  CHECK(gone("h1", "web-1").existed);
  CHECK(seen(*this, "web") == index);
  CHECK(newest(catalog::extinctions) == 0);
  gone("h1", "web-2");
  CHECK(seen(*this, "web") == 0);
  CHECK(newest(catalog::extinctions) == index);
  CHECK_FALSE(gone("h1", "web-2").existed);
  // Under another name it leaves the old service.
  service("h1", "x", "old");
  service("h1", "x", "new");
  CHECK(newest(catalog::extinctions) == index);
  CHECK(seen(*this, "new") == index);
}

TEST_CASE_FIXTURE(catalog_tables, "hosts: what cannot be registered changes "
                                  "nothing") {
  host("h1");
  const auto before = state.rows;
  pb::Registration what;
  what.mutable_host()->set_name("h1");
  what.mutable_host()->set_address("10.0.0.9");
  what.add_services()->set_id("web-1");
  auto& check = *what.add_checks();
  check.set_id("c1");
  check.set_service_id("zzz");
  const auto done = catalog::register_all(next(), what).result;
  CHECK(done.code == errc::failed_precondition);
  CHECK(done.message == "Unknown service ID 'zzz' for check ID 'c1'");
  CHECK(state.rows == before);
}

TEST_CASE_FIXTURE(catalog_tables, "hosts: an id can be renamed, a name not "
                                  "taken") {
  host("n1", "10.0.0.1", "id-1");
  service("n1", "web-1", "web");
  host("n2", "10.0.0.1", "id-1");
  CHECK(state.count(catalog::host_table::id) == 1);
  CHECK(state.count(catalog::service_table::id) == 0);
  const auto refused = host("n2", "10.0.0.3", "id-2");
  CHECK(refused.message
        == R"(Error while renaming Node ID: "id-2": Node name n2 is )"
           "reserved by node id-1 with name n2 (10.0.0.1)");
  // A host that is away may be replaced.
  check("n2", "serfHealth", critical);
  CHECK(host("n2", "10.0.0.3", "id-2").code == errc::ok);
}

TEST_CASE_FIXTURE(catalog_tables, "hosts: registering again keeps check "
                                  "results") {
  host("h1");
  service("h1", "web-1", "web");
  check("h1", "service:web-1", passing, "web-1");
  check("h1", "other", passing, "web-1");
  pb::Registration again;
  again.mutable_host()->set_name("h1");
  again.set_keeps_host(true);
  again.set_keeps_status(true);
  again.set_replaces_checks(true);
  auto& one = *again.add_services();
  one.set_id("web-1");
  one.set_name("web");
  auto& check = *again.add_checks();
  check.set_id("service:web-1");
  check.set_service_id("web-1");
  CHECK(catalog::register_all(next(), again).result.code == errc::ok);
  const auto kept =
      catalog::check_table::get(state, catalog::on_host("h1", "service:web-1"));
  REQUIRE(kept);
  CHECK(kept->status() == passing);
  CHECK(state.count(catalog::check_table::id) == 1);
}

TEST_CASE_FIXTURE(catalog_tables, "sessions: end with their host and checks") {
  host("h1");
  CHECK(session("s", "none").message == "Missing node registration");
  CHECK(session("s", "h1", 0, false, "c").message
        == "Missing check 'c' registration");
  check("h1", "c", critical);
  CHECK(session("s", "h1", 0, false, "c").message
        == "Check 'c' is in critical state");
  check("h1", "c", passing);
  for (const char* id : {"a", "b", "c"})
    REQUIRE(session(id, "H1", 0, false, "c").code == errc::ok);
  REQUIRE(session("free", "h1").code == errc::ok);
  kv(verb::LOCK, "k", "x", "a");
  check("h1", "c", warning);
  CHECK(lives("a"));
  check("h1", "c", critical);
  CHECK_FALSE(lives("a"));
  CHECK_FALSE(lives("c"));
  CHECK(read("k")->session().empty());
  CHECK(newest(catalog::all_sessions) == index);

  check("h1", "c", passing);
  session("d", "h1", 0, true, "c");
  kv(verb::LOCK, "k", "x", "d");
  gone("h1", "", "c");
  CHECK_FALSE(lives("d"));
  CHECK_FALSE(read("k"));
  CHECK(lives("free"));
  gone("h1");
  CHECK_FALSE(lives("free"));
}

TEST_CASE_FIXTURE(catalog_tables, "txn: hosts, services and checks") {
  pb::TxnOp put_host, put_service, get, old;
  put_host.mutable_host()->mutable_record()->set_name("n");
  auto& service = *put_service.mutable_service()->mutable_record();
  service.set_host("n");
  service.set_id("s1");
  service.set_name("s");
  const auto done = txn(put_host, put_service);
  REQUIRE(done.rows_size() == 2);
  CHECK(done.rows(1).service().create_index() == index);

  get.mutable_service()->set_verb(pb::ROW_GET);
  get.mutable_service()->mutable_record()->set_host("no");
  get.mutable_service()->mutable_record()->set_id("x");
  old.mutable_host()->set_verb(pb::ROW_CAS);
  old.mutable_host()->mutable_record()->set_name("n");
  old.mutable_host()->mutable_record()->set_modify_index(99);
  const auto failed = txn(get, old);
  REQUIRE(failed.failures_size() == 2);
  CHECK(failed.failures(0).why()
        == R"(service "x" on node "no" doesn't exist)");
  CHECK(failed.failures(1).why()
        == R"(failed to set node "n", index is stale)");
}
