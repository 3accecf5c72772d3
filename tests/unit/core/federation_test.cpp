// What datacenters export, and what clients get of it.
#include <doctest/doctest.h>

#include <memory>
#include <string>
#include <vector>

#include "actors/core/federation/catalog_copy.hpp"
#include "actors/core/federation/stream.hpp"
#include "actors/core/model/federation/domain.hpp"
#include "actors/core/model/packed.hpp"
#include "tests/unit/core/model_fixture.hpp"

using namespace muster;

namespace {
namespace federation_cases {

namespace wire = federation::wire;

naming::hosted_ptr host_at(const std::string& ip, bool is_healthy,
                           const std::string& datacenter = {}) {
  auto one = std::make_shared<naming::instance>();
  one->ip = ip;
  one->port = 80;
  one->healthy = is_healthy;
  if (!datacenter.empty())
    one->metadata.emplace(naming::datacenter_key, datacenter);
  return std::make_shared<const naming::hosted_instance>(
      naming::hosted_instance{one, one, ip, nullptr});
}

std::string listed(const naming::service_view& view) {
  std::string out;
  for (const auto& host : naming::select_with_remote(view, {}).hosts)
    out += host->shown->ip;
  return out;
}

wire::CatalogCopy copy_of(const std::string& name, const std::string& host,
                          std::uint64_t index) {
  wire::CatalogService body;
  auto& one = *body.add_instances();
  one.mutable_host()->set_name(host);
  one.mutable_service()->set_id(name);
  one.mutable_service()->set_name(name);
  wire::CatalogCopy out;
  out.set_name(name);
  out.set_body(body.SerializeAsString());
  out.set_digest(federation::digest_of(out.body()));
  out.set_index(index);
  return out;
}

pb::Command command_of(const wire::Change& change) {
  pb::Command out;
  model::pack(model::federation_domain::number, change, out);
  return out;
}

} // namespace federation_cases
} // namespace

TEST_CASE("federation: patterns select namespaces, groups and services") {
  const std::vector<std::string> patterns{"shop", "public/web-*", "dev/G@@*"};
  for (const key_view one : {key_view{"shop", "any", "x"},
                             {"public", default_group, "web-1"},
                             {"dev", "G", "x"}})
    CHECK(federation::is_exported(patterns, one));
  for (const key_view one : {key_view{"shop2", "any", "x"},
                             {"public", "other", "web-1"},
                             {"public", default_group, "db"},
                             {"dev", "H", "x"}})
    CHECK_FALSE(federation::is_exported(patterns, one));
}

TEST_CASE("federation: remote instances are a fallback, and are not exported") {
  using namespace federation_cases;
  naming::service_view view;
  view.key = {"public", "g", "web"};
  view.remote.push_back(host_at("r", true, "dc2"));
  CHECK(listed(view) == "r");
  view.hosts.push_back(host_at("a", true, "dc3"));
  CHECK(federation::service_entry(view.key, &view).digest() == 0);

  view.hosts = {};
  view.hosts.push_back(host_at("a", false));
  CHECK(listed(view) == "ar");
  view.uses_remote = naming::remote_use::off;
  CHECK(listed(view) == "a");
  view.hosts.push_back(host_at("b", true));
  view.uses_remote = naming::remote_use::failover;
  CHECK(listed(view) == "ab");
  view.uses_remote = naming::remote_use::merge;
  CHECK(listed(view) == "abr");
  const auto entry = federation::service_entry(view.key, &view);
  CHECK(federation::instances_in(entry, "dc1").value().instances_size() == 2);
}

TEST_CASE("federation: a full journal covers only the cursors that it can") {
  federation::journal changes(7, 2);
  const auto start = changes.head();
  for (int i = 0; i < 100; ++i)
    changes.note("a");
  auto after_a = changes.head();
  changes.note("b");
  CHECK(changes.covers(start));
  changes.note("c");
  CHECK_FALSE(changes.covers(start));
  REQUIRE(changes.covers(after_a));
  CHECK(changes.take(after_a, 10) == std::vector<std::string>{"b", "c"});
  CHECK_FALSE(federation::journal(8, 2).covers(start));
}

TEST_CASE("federation: a catalog's copy has a host while it has a service") {
  using namespace federation_cases;
  catalog::table_snapshot copy;
  std::vector changes{copy_of("web", "h1", 5), copy_of("db", "h1", 5)};
  federation::update_catalog(copy, changes, 5);
  changes = {copy_of("web", "h2", 6)};
  federation::update_catalog(copy, changes, 6);
  CHECK(copy.find_service("web")->instances.size() == 1);
  CHECK(copy.index_of_service("web") == 6);
  CHECK(copy.index_of_service("db") == 5);
  CHECK(copy.find_host("h1") != nullptr);
  changes.front().Clear();
  changes.front().set_name("db");
  federation::update_catalog(copy, changes, 7);
  CHECK(copy.find_host("h1") == nullptr);
  CHECK(copy.index_of_service("db") == 7);
}

TEST_CASE(
    "federation: a copy refuses local writes, and those of a former home") {
  using namespace federation_cases;
  test::model_fixture at;
  at.apply(test::model_fixture::publish("local"));
  at.apply(test::model_fixture::gray("beta", "gray"));
  wire::Change change;
  auto& home = *change.mutable_mark()->add_homes();
  home.set_space("public");
  home.set_datacenter("dc2");
  home.set_epoch(2);
  at.apply(command_of(change));
  for (const auto& write :
       {test::model_fixture::publish("x"), test::model_fixture::remove(),
        test::model_fixture::gray("beta", "x"),
        test::model_fixture::gray_remove("beta")})
    CHECK(at.apply(write).result.message.ends_with("dc2"));

  auto& copy = *change.mutable_config();
  *copy.mutable_key() = test::model_fixture::config();
  copy.set_home("dc2");
  copy.set_epoch(1);
  copy.mutable_config()->mutable_formal()->set_content("remote");
  copy.mutable_config()->mutable_formal()->set_md5("md5 of remote");
  CHECK(at.apply(command_of(change)).result.code == errc::aborted);
  copy.set_epoch(2);
  CHECK(at.apply(command_of(change)).result.code == errc::out_of_range);
  CHECK(at.load()->formal->content == "local");
  copy.set_removes_grays(true);
  CHECK(at.apply(command_of(change)).result.code == errc::ok);
  CHECK(at.load()->formal->content == "remote");
  CHECK(at.load()->grays.empty());
  CHECK(at.state.count(model::federated::conflict_table_id) == 1);
}
