// Services and the catalog show each other's instances.
#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <random>
#include <vector>

#include "actors/core/catalog/mapping.hpp"
#include "actors/core/catalog/merger.hpp"
#include "actors/core/catalog/names.hpp"
#include "actors/core/catalog/stamps.hpp"
#include "actors/core/distro/journal.hpp"
#include "actors/core/model/config/values.hpp"
#include "actors/core/naming/publication.hpp"
#include "tests/support/logged_catalog.hpp"

using namespace muster;
using namespace std::chrono_literals;
namespace groups = model::catalog;

namespace {

service_key key_of(const std::string& name) {
  return {"public", "DEFAULT_GROUP", name};
}

naming::instance_ptr instance_at(const std::string& ip, bool healthy = true) {
  auto out = std::make_shared<naming::instance>();
  out->ip = ip;
  out->port = 80;
  out->healthy = healthy;
  return out;
}

pb::CatalogChange registration(const std::string& ip,
                               const std::string& service,
                               bool healthy = true) {
  pb::CatalogChange out;
  auto& what = *out.mutable_registration();
  *what.mutable_host() = catalog::implicit_host(ip);
  auto& one = *what.add_services();
  one.set_id(service);
  one.set_name(service);
  one.set_port(80);
  *what.add_checks() = catalog::check_record(one, healthy);
  return out;
}

/// By the group of rows that it belongs to.
std::map<std::string, std::string> contents(const catalog::table_snapshot& of) {
  std::map<std::string, std::string> out{{"hosts", ""},
                                         {"services", ""},
                                         {"checks", ""},
                                         {"service/web", ""},
                                         {"service/db", ""}};
  of.hosts().visit({}, [&](const catalog::host& one) {
    REQUIRE(one.record);
    out["hosts"] += one.record->ShortDebugString();
    for (const auto& each : one.services)
      out["services"] += each.second->ShortDebugString();
    for (const auto& each : one.checks)
      out["checks"] += each.second->ShortDebugString();
    return true;
  });
  of.services().visit({}, [&](const catalog::service& one) {
    auto& text = out[groups::index_of_service(one.name)];
    for (const auto& each : one.instances) {
      text +=
          each.on->record->ShortDebugString() + each.what->ShortDebugString();
      for (const auto* check : checks_of(each))
        text += check->ShortDebugString();
    }
    return true;
  });
  return out;
}

struct two_apis : test::logged_catalog {
  std::mt19937 random;
  catalog::merger merger{{}};
  std::map<service_key, naming::service_view_ptr> views;

  std::string one_of(std::initializer_list<const char*> some) {
    return some.begin()[random() % some.size()];
  }
  std::string address() { return one_of({"10.0.0.1", "10.0.0.2"}); }

  void publish() {
    auto view = std::make_shared<naming::service_view>();
    view->key = key_of(one_of({"web", "Web", "db"}));
    std::vector<naming::hosted_ptr> hosts;
    for (auto n = random() % 3; n > 0; --n) {
      const auto one = instance_at(address(), random() % 2 == 0);
      hosts.push_back(std::make_shared<naming::hosted_instance>(
          naming::hosted_instance{one, one, "client"}));
    }
    std::ranges::sort(hosts, naming::stands_before);
    view->hosts = naming::host_list(hosts.begin(), hosts.end());
    merger.see(view->key, views[view->key] = view);
  }

  void store() {
    auto what =
        registration(address(), one_of({"web", "db"}), random() % 2 == 0);
    if (random() % 3 == 0) {
      auto& host = *what.mutable_registration()->mutable_host();
      host.Clear();
      host.set_name(one_of({"a", "b"}));
      host.set_address(address());
      if (random() % 2 == 0) // a cluster member's
        (*host.mutable_meta())[std::string(catalog::server_key)] = "1";
    }
    if (random() % 4 == 0)
      what.mutable_registration()->mutable_checks(0)->clear_service_id();
    if (random() % 2 == 0) {
      what.mutable_deregistration()->set_host(
          one_of({"a", "b", "10-0-0-1", "10-0-0-2"}));
      what.mutable_deregistration()->set_service_id(one_of({"", "web", "db"}));
    }
    change(what);
  }

  catalog::table_snapshot_ptr step() {
    changed.Clear();
    now += 10ms;
    random() % 2 == 0 ? publish() : store();
    merger.merge(*table_snapshot, changed, now);
    return merger.merged() ? merger.merged() : table_snapshot;
  }

  catalog::table_snapshot_ptr on_a_new_node() const {
    catalog::merger other({});
    for (const auto& [key, view] : views)
      other.see(key, view);
    other.merge(*table_snapshot, {}, now + 1h);
    return other.merged() ? other.merged() : table_snapshot;
  }
};

} // namespace

TEST_CASE(
    "merger: all nodes show the same, and each change has a greater index") {
  for (unsigned seed = 1; seed <= 20; ++seed) {
    two_apis node;
    node.random.seed(seed);
    auto before = node.table_snapshot;
    for (int n = 0; n < 100; ++n) {
      CAPTURE(seed);
      CAPTURE(n);
      const auto now = node.step();
      const auto other = node.on_a_new_node();
      const auto there = contents(*other);
      const auto was = contents(*before);
      for (const auto& each : contents(*now)) {
        const auto& group = each.first;
        CAPTURE(group);
        REQUIRE(each.second == there.at(group));
        REQUIRE(catalog::digits_of(now->index_of(group))
                == catalog::digits_of(other->index_of(group)));
        if (each.second != was.at(group) && now->index_of(group) != 0)
          REQUIRE(now->index_of(group) > before->index_of(group));
      }
      before = now;
    }
    for (const auto& each : node.views)
      node.merger.see(each.first, nullptr);
    for (const auto later : {0min, 1min})
      node.merger.merge(*node.table_snapshot, {}, node.now + later);
    CHECK_FALSE(node.merger.merged());
  }
}

TEST_CASE_FIXTURE(
    test::logged_catalog,
    "a service shows the catalog's instances, and owns none of them") {
  const naming::service_rules rules;
  const steady_time start{1h};
  naming::service_core core(key_of("web"), rules, start);
  change(registration("10.0.0.1", "web"));
  change(registration("10.0.0.2", "web", false));
  core.change_catalog(
      catalog::changes_for(core.key(), nullptr,
                           table_snapshot->find_service("web").get(), now,
                           start),
      start);
  const auto view = core.publish_view(now);
  CHECK(select(*view, {}).hosts.size() == 2);
  CHECK(view->kind_fixed);
  CHECK(distro::difference(nullptr, view.get()).empty());
  CHECK_FALSE(core.is_idle(start + 1h));

  naming::service_core successor(core.key(), rules, start);
  successor.take_over(*view, start);
  CHECK_FALSE(successor.has_hosts());
  CHECK_FALSE(successor.kind_fixed());

  REQUIRE(core.next_deadline() == start + 30s);
  core.expire(start + 30s);
  REQUIRE(core.publish("c", naming::client_kind::stream,
                       {instance_at("10.0.0.1")}, start + 30s));
  const auto later = core.publish_view(now);
  CHECK(later->hosts.size() == 2);
  const auto listed = select(*later, {}).hosts;
  REQUIRE(listed.size() == 1);
  CHECK(listed.front()->client_id == "c");
}

TEST_CASE_FIXTURE(
    test::logged_catalog,
    "merger: of clients at one address, the newest healthy connection wins") {
  const auto winner = [&](const std::map<std::string, bool>& health_by_client) {
    std::vector<naming::hosted_ptr> hosts;
    for (const auto& [client, healthy] : health_by_client) {
      auto one =
          std::make_shared<naming::instance>(*instance_at("10.0.0.1", healthy));
      one->metadata.set("client", client);
      hosts.push_back(std::make_shared<naming::hosted_instance>(
          naming::hosted_instance{one, one, client}));
    }
    auto view = std::make_shared<naming::service_view>();
    view->key = key_of("web");
    view->hosts = naming::host_list(hosts.begin(), hosts.end());
    catalog::merger merger({});
    merger.see(view->key, view);
    merger.merge(*table_snapshot, {}, now);
    const auto web = merger.merged()->find_service("web");
    REQUIRE(web->instances.size() == 1);
    return web->instances.begin()->what->meta().at("client");
  };
  CHECK(winner({{"1700_a", true}, {"1800_a", true}}) == "1800_a");
  CHECK(winner({{"1700_a", true}, {"1800_a", false}}) == "1700_a");
  CHECK(winner({{"10.0.0.1:80#true", true}, {"1700_a", true}}) == "1700_a");
  CHECK(winner({{"1700_a", true}, {"192.0.2.1:80#true", true}}) == "1700_a");
  CHECK(winner({{"1700_a", false}, {"192.0.2.1:80#true", true}})
        == "192.0.2.1:80#true");
}

TEST_CASE("tags survive as one text") {
  using tags = std::vector<std::string>;
  for (const auto& each :
       {tags{"a", "b=c"}, tags{"rule=Host(`a`,`b`)", "\"é\""}, tags{"[x]"},
        tags{" a", ""}})
    CHECK(catalog::read_tags(catalog::write_tags(each)) == each);
}

TEST_CASE_FIXTURE(
    test::logged_catalog,
    "configs as values: a removal is the newest change of its prefix") {
  const auto write = [&](const char* data_id, const char* content) {
    pb::ConfigValueWrite what;
    what.mutable_key()->set_namespace_id("public");
    what.mutable_key()->set_group("g");
    what.mutable_key()->set_data_id(data_id);
    if (content)
      what.set_content(content);
    model::config_value_domain::apply(
        {1, partition_id{3}, log_index{++index}, state}, what);
    return index;
  };
  write("app-1", "x");
  write("app-2", "x");
  const auto removed = write("app-2", nullptr);
  write("app-1", "x"); // as it is
  write("other", "x");
  pb::ConfigValuesRead below;
  below.mutable_name()->set_space("public");
  below.mutable_name()->set_group("g");
  below.mutable_name()->set_data_id("app");
  below.set_is_prefix(true);
  pb::ConfigValues found;
  model::config_value_domain::query(state, below, found);
  CHECK(found.rows_size() == 1);
  CHECK(found.revision() == removed);
}
