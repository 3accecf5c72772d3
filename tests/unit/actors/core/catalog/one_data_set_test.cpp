// Services and the catalog show each other's instances.
#include <doctest/doctest.h>

#include <map>
#include <vector>

#include "actors/core/catalog/mapping.hpp"
#include "actors/core/catalog/merger.hpp"
#include "actors/core/catalog/names.hpp"
#include "actors/core/distro/journal.hpp"
#include "actors/core/model/config/values.hpp"
#include "actors/core/naming/publication.hpp"
#include "tests/harness/support/logged_catalog.hpp"

using namespace muster;
using namespace std::chrono_literals;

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

} // namespace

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
    merger.merge(table_snapshot, {}, now);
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
