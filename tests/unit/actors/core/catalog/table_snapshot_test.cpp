// What a node keeps of the catalog in memory goes from change to change, and
// who waits for something hears of it.
#include <doctest/doctest.h>

#include <algorithm>
#include <memory>
#include <random>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/catalog/session_timers.hpp"
#include "actors/core/catalog/table_snapshot.hpp"
#include "actors/core/catalog/watched_rows.hpp"
#include "actors/core/model/catalog/domain.hpp"
#include "muster/query.pb.h"
#include "tests/unit/actors/core/catalog/tables.hpp"

using namespace muster;
using namespace muster::test;

namespace {

/// Changes go through the domain, as from a log.
struct followed_tables : catalog_tables {
  muster::catalog::table_snapshot table_snapshot;
  pb::Rows changed; ///< by the last change

  void change(const pb::CatalogChange& what) {
    const auto step = next();
    model::row_recorder told{state, model::catalog_domain::watched_tables};
    auto out = model::catalog_domain::apply(
        {step.time_ms, step.partition, step.index, told}, to_bytes(what));
    told.emit_events(step, out);
    pb::RowsRead rows;
    for (const auto& event : out.events) {
      const auto& row = std::get<model::row_changed>(event.what);
      auto& key = *rows.add_keys();
      key.set_table(static_cast<std::uint32_t>(row.table));
      key.set_key(row.key);
    }
    changed.Clear();
    if (rows.keys().empty())
      return;
    model::catalog_domain::query(state, rows, changed);
    table_snapshot = table_snapshot.with(changed);
  }
  muster::catalog::table_snapshot anew() const {
    muster::catalog::table_snapshot out;
    pb::RowsRead page;
    page.set_limit(3);
    for (pb::Rows rows;; rows.Clear()) {
      model::catalog_domain::query(state, page, rows);
      out = out.with(rows);
      if (!rows.has_next())
        return out;
      *page.mutable_from() = rows.next();
    }
  }
  std::set<std::string> told(const muster::catalog::watched_rows& by) const {
    std::set<std::string> names;
    by.visit(changed, [&](const std::string& name) { names.insert(name); });
    return names;
  }
};

std::vector<std::string>
shown(const muster::catalog::table_snapshot& table_snapshot) {
  std::vector<std::string> out;
  table_snapshot.keys().visit({}, [&](const muster::catalog::key& one) {
    out.push_back(one.name + '=' + one.record.ShortDebugString());
    return true;
  });
  table_snapshot.sessions().visit({}, [&](const muster::catalog::session& one) {
    out.push_back(one.name + '=' + one.record.ShortDebugString());
    return true;
  });
  table_snapshot.services().visit({}, [&](const muster::catalog::service& one) {
    out.push_back(one.name + ':'
                  + std::to_string(table_snapshot.index_of_service(one.name)));
    for (const auto& each : one.instances) {
      out.push_back(each.on->record->ShortDebugString()
                    + each.what->ShortDebugString());
      for (const auto* check : checks_of(each))
        out.push_back(check->ShortDebugString());
    }
    return true;
  });
  const auto add_name = [&](const auto& one) {
    out.push_back(one.name);
    return true;
  };
  table_snapshot.hosts_with_renamed_services().visit({}, add_name);
  table_snapshot.hosts_at("10.0.0.1", add_name);
  table_snapshot.sessions_on("h2", add_name);
  for (const char* prefix : {"", "a", "a/", "a/b", "b"})
    out.push_back(std::to_string(table_snapshot.index_below(prefix)));
  return out;
}

struct chance {
  std::mt19937 random;

  std::size_t below(std::size_t end) { return random() % end; }
  std::string one_of(std::initializer_list<const char*> some) {
    return some.begin()[below(some.size())];
  }
  pb::CatalogChange next() {
    pb::CatalogChange out;
    switch (below(8)) {
    case 0: {
      auto& made = *out.mutable_session_create();
      made.set_id(one_of({"s", "t"}));
      made.mutable_record()->set_host(one_of({"h1", "H2"}));
      return out;
    }
    case 1:
      out.mutable_session_end()->set_id(one_of({"s", "t"}));
      return out;
    case 2: {
      auto& gone = *out.mutable_deregistration();
      gone.set_host(one_of({"h1", "H2"}));
      gone.set_service_id(one_of({"", "1", "2"}));
      return out;
    }
    case 3:
    case 4: {
      auto& put = *out.mutable_registration();
      put.mutable_host()->set_name(one_of({"h1", "H2", "h2"}));
      put.mutable_host()->set_address(one_of({"10.0.0.1", "10.0.0.2"}));
      auto& service = *put.add_services();
      service.set_id(one_of({"1", "2"}));
      service.set_name(one_of({"web", "Web", "db"}));
      auto& check = *put.add_checks();
      check.set_id(one_of({"c1", "c2", "c3"}));
      check.set_service_id(below(4) == 0 ? "" : service.id());
      return out;
    }
    default:
      const auto what = std::array{verb::SET, verb::SET, verb::DELETE,
                                   verb::DELETE_TREE, verb::LOCK}
                            .at(below(5));
      *out.mutable_txn()->add_ops() =
          kv_op(what, one_of({"a", "a/", "a/b", "a/b/c", "b"}),
                one_of({"1", "2"}), one_of({"s", "t"}));
      return out;
    }
  }
};

} // namespace

TEST_CASE("catalog: incremental updates equal a full reload") {
  for (unsigned seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    chance by{std::mt19937(seed)};
    followed_tables t;
    for (int n = 0; n < 150; ++n) {
      const auto what = by.next();
      CAPTURE(what.ShortDebugString());
      t.now_ms += by.below(30) == 0 ? 1'000'000 : 1;
      t.change(what);
      REQUIRE(shown(t.table_snapshot) == shown(t.anew()));
    }
  }
}

TEST_CASE_FIXTURE(followed_tables,
                  "catalog: a watcher is notified only of its own keys") {
  muster::catalog::watched_rows by;
  const auto below = muster::catalog::name_below("a/");
  by.add(below);
  pb::CatalogChange put;
  *put.mutable_txn()->add_ops() = kv_op(verb::SET, "a/b", "1");
  change(put);
  CHECK(told(by).contains(below));
  CHECK(told(by).contains(muster::catalog::name_of_key("a/b")));
  change(put);
  CHECK(told(by).empty()); // nothing is new
  *put.mutable_txn()->mutable_ops(0) = kv_op(verb::SET, "a", "1");
  change(put);
  CHECK_FALSE(told(by).contains(below));
  *put.mutable_txn()->mutable_ops(0) = kv_op(verb::DELETE_TREE, "");
  change(put);
  CHECK(told(by).contains(below));
}

TEST_CASE_FIXTURE(followed_tables, "sessions: one not renewed for twice its "
                                   "TTL expires") {
  muster::catalog::session_timers timers;
  pb::CatalogChange made;
  made.mutable_registration()->mutable_host()->set_name("h");
  change(made);
  auto& session = *made.mutable_session_create();
  session.set_id("s");
  session.mutable_record()->set_host("h");
  session.mutable_record()->set_ttl_ms(10'000);
  change(made);
  const steady_time start{std::chrono::hours{1}};
  using std::chrono::seconds;
  CHECK(timers.find_overdue(table_snapshot, start).empty());
  CHECK(timers.find_overdue(table_snapshot, start + seconds{19}).empty());
  pb::CatalogChange renew;
  renew.mutable_session_renew()->set_id("s");
  change(renew);
  CHECK(timers.find_overdue(table_snapshot, start + seconds{20}).empty());
  CHECK(timers.find_overdue(table_snapshot, start + seconds{39}).empty());
  const auto late = timers.find_overdue(table_snapshot, start + seconds{40});
  REQUIRE(late.size() == 1);
  CHECK(late.front().id == "s");
  // Renewed in the last moment.
  change(renew);
  pb::CatalogChange end;
  end.mutable_session_end()->set_id("s");
  end.mutable_session_end()->set_renewals(late.front().renewals);
  change(end);
  CHECK(lives("s"));
}

namespace {

pb::CatalogChange service_on_one_host(const std::string& name,
                                      const std::string& id) {
  pb::CatalogChange out;
  auto& put = *out.mutable_registration();
  put.mutable_host()->set_name("h");
  auto& service = *put.add_services();
  service.set_id(id);
  service.set_name(name);
  auto& check = *put.add_checks();
  check.set_id("c" + id);
  check.set_service_id(id);
  return out;
}

/// How many instances and checks `now` does not share with `before`.
std::size_t entries_copied(const muster::catalog::table_snapshot& before,
                           const muster::catalog::table_snapshot& now) {
  std::size_t count = 0;
  const auto add = [&](const auto*, const auto*) { ++count; };
  now.services().compare_with(
      before.services(), [&](const auto* was, const auto* is) {
        ++count;
        if (was && is)
          is->instances.compare_with(was->instances,
                                     muster::catalog::is_listed_before, add);
      });
  now.find_host("h")->checks.compare_with(before.find_host("h")->checks, add);
  return count;
}

} // namespace

TEST_CASE_FIXTURE(followed_tables,
                  "catalog: a change on a large host copies a few entries") {
  for (int n = 0; n < 600; ++n)
    change(service_on_one_host(n % 2 == 0 ? "web" : std::to_string(n),
                               std::to_string(n)));
  auto before = table_snapshot;
  change(service_on_one_host("web", "more"));
  CHECK(table_snapshot.find_service("web")->instances.size() == 301);
  CHECK(entries_copied(before, table_snapshot) < 70);

  before = table_snapshot;
  pb::CatalogChange heartbeat;
  heartbeat.mutable_check_update()->set_host("h");
  heartbeat.mutable_check_update()->set_id("c0");
  heartbeat.mutable_check_update()->set_renews(true);
  change(heartbeat);
  CHECK(table_snapshot.find_host("h")->checks.at("c0")->renewals() == 1);
  CHECK(table_snapshot.find_service("web") == before.find_service("web"));
}

TEST_CASE_FIXTURE(followed_tables, "catalog: documents are found by index") {
  namespace field = muster::catalog::document_field;
  const auto write = [&](const char* kind, const char* name, const char* body) {
    pb::CatalogChange what;
    auto& one = *what.mutable_documents()->add_writes();
    one.set_kind(kind);
    one.set_name(name);
    if (body != nullptr)
      one.set_body(body);
    change(what);
  };
  const auto policies_named = [&](std::string_view name) {
    return table_snapshot.documents_with("acl-policy", field::name, name)
        .size();
  };
  write("acl-policy", "1",
        R"({"Rules":"\"Name\":\"a\\","In":[{"Name":"b"}],"Name":"C\n\u0001"})");
  CHECK(policies_named("a") + policies_named("b") == 0);
  CHECK(policies_named("c\n\x01") == 1);
  write("acl-policy", "1", R"({"Name":"d"})");
  CHECK(policies_named("c\n\x01") == 0);
  CHECK(policies_named("D") == 1);
  write("acl-policy", "1", nullptr);
  CHECK(policies_named("d") == 0);

  write("query", "1", R"({"Name":"","Template":{"Type":"t"}})");
  write("query", "2", R"({"Name":"Geo-","Template":{"Type":"t"}})");
  write("query", "3", R"({"Name":"geo-d","Template":{"Type":""}})");
  const auto template_for = [&](std::string_view name) {
    return table_snapshot.longest_prefix("query", field::template_name, name)
        ->own_name();
  };
  CHECK(template_for("geo-db") == "2");
  CHECK(template_for("geo") == "1");
}

TEST_CASE("catalog: only a limited number of rows hold a derived value") {
  const auto cache = std::make_unique<muster::catalog::derived_cache>();
  std::vector<std::shared_ptr<muster::catalog::derived_slot>> slots;
  const auto value = std::make_shared<int>();
  while (slots.size() <= muster::catalog::derived_cache::slots_max) {
    slots.push_back(std::make_shared<muster::catalog::derived_slot>());
    cache->keep(slots.back(), value);
    cache->keep(slots.back(), value);
  }
  CHECK_FALSE(slots[0]->load());
  CHECK(slots[1]->load());
}
