// The derived catalog against the released merger, which copies every instance.
#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "actors/core/catalog/mapping.hpp"
#include "actors/core/catalog/merger.hpp"
#include "actors/core/catalog/names.hpp"
#include "actors/core/catalog/stamps.hpp"
#include "actors/core/model/table.hpp"
#include "tests/harness/support/logged_catalog.hpp"
#include "tests/unit/actors/core/catalog/oracle/copying_merger.hpp"

using namespace muster;
using namespace std::chrono_literals;
namespace groups = model::catalog;

namespace {

const std::vector<std::string> added_tags{"all"};
const std::vector<std::string> service_names{"web", "db", "g--db"};
const std::vector<std::string> all_groups{"hosts",      "services",
                                          "checks",     "service/web",
                                          "service/db", "service/g--db"};

/// The records of each group of rows, as bytes.
using contents = std::map<std::string, std::string>;

std::string bytes_of(const catalog::service* of) {
  std::string out;
  if (of != nullptr)
    for (const auto& each : of->instances) {
      out += to_bytes(*each.on->record) + to_bytes(*each.what);
      for (const auto* check : checks_of(each))
        out += to_bytes(*check);
    }
  return out;
}

void add_host(const catalog::host& one, contents& to) {
  to["hosts"] += to_bytes(*one.record);
  for (const auto& each : one.services)
    to["services"] += to_bytes(*each.second);
  for (const auto& each : one.checks)
    to["checks"] += to_bytes(*each.second);
}

contents contents_of(const catalog::table_snapshot& in) {
  contents out;
  for (const auto& one : in.hosts())
    add_host(*one, out);
  for (const auto& one : in.services())
    out[groups::index_of_service(one->name)] = bytes_of(one.get());
  return out;
}

contents contents_of(const catalog::merged_snapshot& in) {
  contents out;
  in.visit_bare_hosts([&](const catalog::host& bare) {
    add_host(in.with_instances(bare), out);
  });
  in.visit_services([&](const catalog::service& one) {
    out[groups::index_of_service(one.name)] = bytes_of(&one);
  });
  return out;
}

std::string group_in(const contents& all, const std::string& group) {
  return all.contains(group) ? all.at(group) : "";
}

using tags_by_name = std::map<std::string, std::multiset<std::string>>;

void add_tags(const catalog::service& one, tags_by_name& to) {
  for (const auto& each : one.instances)
    to[each.what->name()].insert(each.what->tags().begin(),
                                 each.what->tags().end());
}

tags_by_name summarized_tags(const catalog::merged_snapshot& in) {
  tags_by_name out;
  in.visit_services([&](const catalog::service& one) { add_tags(one, out); },
                    [&](const catalog::spelling_map& spellings) {
                      for (const auto& [name, counts] : spellings)
                        for (const auto& [tag, times] : counts.tags)
                          for (std::size_t n = 0; n < times; ++n)
                            out[name].insert(tag);
                    });
  return out;
}

/// Real services and a real catalog, which follow each other as on a node.
struct two_apis : test::logged_catalog {
  struct running_service {
    naming::service_core core;
    std::shared_ptr<const catalog::service> seen = {};
    naming::service_view_ptr view = {};
  };

  std::mt19937 random;
  const naming::service_rules rules{};
  const steady_time start{1h};
  std::vector<running_service> services;
  catalog::merger merger{added_tags};
  catalog::copying::merger oracle{added_tags};
  std::vector<std::string> restamped;

  explicit two_apis(unsigned seed) : random(seed) {
    for (const auto& key : {service_key{"public", "DEFAULT_GROUP", "web"},
                            service_key{"public", "DEFAULT_GROUP", "Web"},
                            service_key{"public", "DEFAULT_GROUP", "db"},
                            service_key{"public", "g", "db"}})
      services.push_back({naming::service_core(key, rules, start)});
  }

  bool one_in(unsigned times) { return random() % times == 0; }
  std::string one_of(std::initializer_list<const char*> some) {
    return some.begin()[random() % some.size()];
  }
  std::string address() {
    return one_of({"10.0.0.1", "10.0.0.2", "10.0.0.10", "fd00::1", "z.test"});
  }
  std::uint16_t port() { return one_in(3) ? 81 : 80; }

  naming::instance_ptr instance() {
    auto out = std::make_shared<naming::instance>();
    out->ip = address();
    out->port = port();
    out->cluster = one_of({"DEFAULT", "DEFAULT", "east"});
    out->healthy = !one_in(3);
    out->enabled = !one_in(8);
    out->weight = one_in(8) ? 0 : one_in(2) ? 1 : 3;
    if (one_in(2))
      out->metadata.set(catalog::tags_key, one_of({"a", "a,b", "all"}));
    return out;
  }

  void publish(naming::service_core& to) {
    std::vector<naming::instance_ptr> instances(random() % 3);
    std::ranges::generate(instances, [this] { return instance(); });
    REQUIRE(to.publish(one_of({"1700_a", "1800_b", "10.0.0.1:80#true"}),
                       naming::client_kind::stream, instances, start));
  }

  void lay_over(naming::service_core& in) {
    std::optional<naming::instance_override> values;
    if (!one_in(3))
      values = naming::instance_override{
          one_in(2) ? 7.0 : 1.0, !one_in(3), {{"by", one_of({"a", "b"})}}};
    naming::stored_change what;
    what.overrides.emplace_back(
        naming::instance_place{address(), port(), "DEFAULT"}, values);
    in.change_stored(std::move(what), start);
  }

  void store() {
    pb::CatalogChange out;
    auto& what = *out.mutable_registration();
    auto& host = *what.mutable_host() = catalog::implicit_host(address());
    auto& one = *what.add_services();
    one.set_name(one_of({"web", "db"}));
    one.set_id(one_in(4) ? "renamed" : one.name());
    one.set_port(port());
    *what.add_checks() = catalog::check_record(one, one_in(2));
    if (one_in(2)) {
      host.Clear();
      host.set_name(one_of({"a", "B", "c"}));
      host.set_address(address());
      if (one_in(2)) // a cluster member's
        (*host.mutable_meta())[std::string(catalog::server_key)] = "1";
    }
    if (one_in(4))
      what.mutable_checks(0)->clear_service_id();
    if (one_in(2)) {
      auto& gone = *out.mutable_deregistration();
      gone.set_host(one_of({"a", "b", "c", "10-0-0-1", "10-0-0-2", "z-test"}));
      gone.set_service_id(one_of({"", "", "web", "db"}));
    }
    change(out);
  }

  /// A service follows the catalog with a delay.
  void publish_view(running_service& one) {
    const auto& key = one.core.key();
    const auto before = std::exchange(
        one.seen,
        table_snapshot->find_service(catalog::name_in_catalog(key.view())));
    one.core.change_catalog(
        catalog::changes_for(key, before.get(), one.seen.get(), now, start),
        start);
    one.view = one.core.publish_view(now);
    merger.see(key, one.view);
    oracle.see(key, one.view);
  }

  void step() {
    changed.Clear();
    now += one_in(20) ? 61'000ms : 10ms;
    if (one_in(3))
      store();
    for (auto& one : services)
      if (one_in(3)) {
        one_in(3) ? lay_over(one.core) : publish(one.core);
        publish_view(one);
      }
    merge();
  }

  void merge() {
    restamped = merger.merge(table_snapshot, changed, now);
    oracle.merge(*table_snapshot, changed, now);
  }

  const catalog::table_snapshot& expected() const {
    return oracle.merged() ? *oracle.merged() : *table_snapshot;
  }

  /// The oracle can lose the override of a stored instance that is renamed. It
  /// then differs from one that starts with the same state.
  bool is_oracle_inconsistent() const {
    catalog::copying::merger other(added_tags);
    for (const auto& one : services)
      other.see(one.core.key(), one.view);
    other.merge(*table_snapshot, {}, now);
    return other.merged()
           && contents_of(*other.merged()) != contents_of(expected());
  }

  catalog::merged_snapshot_ptr on_a_new_node() const {
    catalog::merger other(added_tags);
    for (const auto& one : services)
      other.see(one.core.key(), one.view);
    other.merge(table_snapshot, {}, now + 1h);
    return other.merged();
  }
};

void require_same_lookups(const catalog::merged_snapshot& in,
                          const catalog::table_snapshot& expected) {
  REQUIRE(in.host_count() == expected.hosts().size());
  for (const auto* name : {"a", "b", "10-0-0-1", "10.0.0.1", "FD00--1"})
    REQUIRE(!in.find_bare_host(name) == !expected.find_host(name));
  for (const auto& one : expected.hosts())
    if (const auto& id = one->record->id(); !id.empty()) {
      const auto found = in.find_bare_host_by_id(id.substr(0, 12));
      REQUIRE((found && found->name == one->name));
    }
  tags_by_name tags;
  for (const auto& one : expected.services())
    add_tags(*one, tags);
  REQUIRE(summarized_tags(in) == tags);
}

void require_same_failing_checks(const catalog::merged_snapshot& in,
                                 const catalog::table_snapshot& expected) {
  const auto add_failing = [](const catalog::host& of, std::string& to) {
    for (const auto& each : of.checks)
      if (each.second->status() != pb::CheckRecord::PASSING)
        to += to_bytes(*each.second);
  };
  constexpr auto unhealthy = catalog::instance_filter::unhealthy;
  std::string found;
  in.visit_bare_hosts(
      [&](const auto& bare) {
        add_failing(in.with_instances(bare, unhealthy), found);
      },
      unhealthy);
  std::string all;
  for (const auto& one : expected.hosts())
    add_failing(*one, all);
  REQUIRE(found == all);
}

/// Those that are not read in a step are changed from an older result later.
void require_same_services(two_apis& node) {
  for (const auto& name : service_names) {
    CAPTURE(name);
    const auto& in = *node.merger.merged();
    if (node.one_in(3))
      REQUIRE(bytes_of(in.find_service(name).get())
              == bytes_of(node.expected().find_service(name).get()));
    REQUIRE(in.index_of_service(name)
            == node.expected().index_of_service(name));
  }
}

} // namespace

TEST_CASE("merger: records and indexes are those of the released merger") {
  int compared = 0;
  for (unsigned seed = 1; seed <= 30; ++seed) {
    two_apis node(seed);
    for (int n = 0; n < 120; ++n) {
      CAPTURE(seed);
      CAPTURE(n);
      node.step();
      const auto& in = *node.merger.merged();
      const bool is_same = contents_of(in) == contents_of(node.expected());
      if (!is_same && node.is_oracle_inconsistent())
        break;
      REQUIRE(is_same);
      require_same_services(node);
      require_same_lookups(in, node.expected());
      require_same_failing_checks(in, node.expected());
      for (const auto& group : all_groups) {
        CAPTURE(group);
        REQUIRE(in.index_of(group) == node.expected().index_of(group));
      }
      ++compared;
    }
  }
  CHECK(compared > 3'400);
}

TEST_CASE(
    "merger: all nodes show the same, and each change has a greater index") {
  for (unsigned seed = 101; seed <= 115; ++seed) {
    two_apis node(seed);
    for (int n = 0; n < 100; ++n) {
      CAPTURE(seed);
      CAPTURE(n);
      const auto before = node.merger.merged();
      node.step();
      const auto now = node.merger.merged();
      const auto other = node.on_a_new_node();
      const auto is = contents_of(*now);
      const auto was = contents_of(*before);
      REQUIRE(is == contents_of(*other));
      std::set<std::string> changed;
      now->visit_changed_services(before.get(), [&](std::string_view name) {
        changed.insert(groups::index_of_service(name));
      });
      for (const auto& group : all_groups) {
        CAPTURE(group);
        const auto index = now->index_of(group);
        REQUIRE(catalog::digits_of(index)
                == catalog::digits_of(other->index_of(group)));
        if (catalog::is_stamp(index) && index != before->index_of(group))
          REQUIRE(std::ranges::count(node.restamped, group) == 1);
        if (group_in(is, group) == group_in(was, group))
          continue;
        REQUIRE((changed.contains(group) || !group.starts_with("service/")));
        // A stamp that expires in this step gives way to the stored index.
        if (catalog::is_stamp(index)
            || !catalog::is_stamp(before->index_of(group)))
          REQUIRE((index == 0 || index > before->index_of(group)));
      }
    }
    for (const auto& one : node.services)
      node.merger.see(one.core.key(), nullptr);
    for (const auto later : {0min, 1min})
      node.merger.merge(node.table_snapshot, {}, node.now + later);
    CHECK(node.merger.merged()->is_plain());
  }
}

TEST_CASE(
    "merger: records exist only when read, and only changes are derived") {
  two_apis node(1);
  auto& web = node.services.front();
  const auto add = [&](int number) {
    auto one = std::make_shared<naming::instance>();
    one->ip = "10.1." + std::to_string(number) + ".1";
    one->port = 80;
    REQUIRE(web.core.publish(std::to_string(number),
                             naming::client_kind::stream, {one}, node.start));
  };
  const auto cached = [] { return render_cache::total_usage().bytes; };
  const auto at_start = cached();
  for (int number = 0; number < 200; ++number)
    add(number);
  node.publish_view(web);
  node.merge();
  const auto older = node.merger.merged();
  contents_of(*older);
  CHECK(cached() == at_start);

  const auto first = older->find_service("web");
  CHECK(cached() > at_start + 200 * 1'000);
  CHECK(older->find_service("WEB") == first);
  add(200);
  node.publish_view(web);
  node.merge();
  const auto second = node.merger.merged()->find_service("web");
  int derived = 0;
  catalog::visit_changed(first.get(), second.get(),
                         [&](const auto*, const auto*) { ++derived; });
  CHECK(derived == 1);
  CHECK(bytes_of(older->find_service("web").get()) == bytes_of(first.get()));
}

TEST_CASE("merger: an instance hides a stored one that has its ID") {
  two_apis node(1);
  auto& web = node.services.front();
  auto one = std::make_shared<naming::instance>();
  one->ip = "10.0.0.1";
  one->port = 80;
  REQUIRE(
      web.core.publish("c", naming::client_kind::stream, {one}, node.start));
  node.publish_view(web);
  for (const std::uint32_t port : {90U, 91U, 80U}) {
    pb::CatalogChange change;
    auto& what = *change.mutable_registration();
    *what.mutable_host() = catalog::implicit_host("10.0.0.1");
    auto& stored = *what.add_services();
    stored.set_name("web");
    stored.set_id("nacos-web-80");
    stored.set_port(port);
    node.change(change);
    node.merge();
    const auto found = node.merger.merged()->find_service("web");
    REQUIRE(found->instances.size() == 1);
    const auto& shown = *found->instances.front().what;
    CHECK(shown.port() == 80);
    CHECK((shown.create_index() != 0) == (port == 80));
  }
}

TEST_CASE("merger: of two addresses with one host name, a healthy one wins") {
  two_apis node(1);
  auto& web = node.services.front();
  for (int n = 0; n < 200; ++n) {
    CAPTURE(n);
    for (int changes = 0; changes < 1 + n % 2; ++changes) {
      auto one = std::make_shared<naming::instance>();
      one->ip = node.one_of({"10.0.0.1", "10-0-0-1", "10:0:0:1"});
      one->port = 80;
      one->healthy = node.one_in(2);
      one->enabled = !node.one_in(3);
      REQUIRE(web.core.publish(one->ip.view(), naming::client_kind::stream,
                               {one}, node.start));
    }
    node.publish_view(web);
    node.merge();
    const auto& in = *node.merger.merged();
    const auto found = in.find_service("web");
    const auto expected = node.expected().find_service("web");
    REQUIRE(!found == !expected);
    REQUIRE(in.host_count() == (found ? 1 : 0));
    if (found)
      REQUIRE(to_bytes(*found->instances.front().what)
              == to_bytes(*expected->instances.front().what));
    REQUIRE(in.index_of_service("web")
            == node.expected().index_of_service("web"));
  }
}
