// The rows that deleted data leaves behind end, and no others.
#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/mirror/backlog.hpp"
#include "actors/core/model/apollo/making.hpp"
#include "actors/core/model/apollo/migration.hpp"
#include "actors/core/model/apollo/nacos/mirror.hpp"
#include "actors/core/model/bridge/entries.hpp"
#include "actors/core/model/catalog/document_fields.hpp"
#include "actors/core/model/catalog/tables.hpp"
#include "actors/core/model/config/admin.hpp"
#include "actors/core/model/config/capacities.hpp"
#include "actors/core/model/consul/domain.hpp"
#include "actors/core/model/federation/domain.hpp"
#include "actors/core/model/federation/rules.hpp"
#include "actors/core/model/orphans/domain.hpp"
#include "actors/core/model/sync/domain.hpp"
#include "tests/unit/actors/core/model_fixture.hpp"

using namespace muster;

namespace {
namespace orphan_cases {

namespace apollo = model::apollo;
using model::orphan_domain;
using batch_list = std::vector<pb::orphans::Batch>;

struct swept_partition : test::model_fixture {
  swept_partition() { model::activate_set(state, orphan_domain::command_set); }

  template <class Domain, class Body>
  model::applied write(const Body& body) {
    pb::Command command;
    model::pack(Domain::number, body, command);
    auto done = apply(command);
    REQUIRE_MESSAGE(done.result.code == errc::ok, done.result.message);
    return done;
  }

  batch_list find_orphans() const {
    batch_list found;
    pb::orphans::Page page;
    do {
      const auto position = page.next();
      page.Clear();
      orphan_domain::query(state, position, page);
      if (!page.orphans().rows().empty())
        found.push_back(page.orphans());
    } while (page.has_next());
    return found;
  }

  std::uint64_t delete_orphans(const batch_list& batches) {
    std::uint64_t count = 0;
    for (const auto& batch : batches)
      count += write<orphan_domain>(batch).result.id;
    return count;
  }

  std::uint64_t sweep() { return delete_orphans(find_orphans()); }

  void set_quota(const std::string& name, std::uint32_t quota,
                 bool is_namespace = false) {
    pb::ConfigChange change;
    change.mutable_capacity()->mutable_of()->set_name(name);
    change.mutable_capacity()->mutable_of()->set_is_namespace(is_namespace);
    change.mutable_capacity()->set_quota(quota);
    write<model::config_admin_domain>(change);
  }

  void mark_home(const std::string& datacenter, bool was_home = false) {
    pb::federation::Change change;
    auto& home = *change.mutable_mark()->add_homes();
    home.set_space("public");
    home.set_datacenter(datacenter);
    home.set_was_home(was_home);
    write<model::federation_domain>(change);
  }

  /// Returns the virtual IP of `destination`.
  std::string register_proxy(const std::string& destination) {
    pb::ConsulWrite command;
    auto& mesh = *command.mutable_registration();
    mesh.add_mesh_names(destination);
    mesh.set_first_virtual_ip(1);
    auto& registration =
        *mesh.mutable_batch()->add_changes()->mutable_registration();
    registration.mutable_host()->set_name("host");
    registration.mutable_host()->set_address("127.0.0.1");
    auto& proxy = *registration.add_services();
    proxy.set_host("host");
    proxy.set_id("proxy of " + destination);
    proxy.set_name("envoy");
    write<model::consul_domain>(command);
    return model::catalog::service_table::get(
               state, model::catalog::on_host("host", proxy.id()))
        .value_or(pb::HostedServiceRecord())
        .tagged_addresses()
        .at("consul-virtual")
        .address();
  }

  void deregister_proxy(const std::string& destination) {
    pb::CatalogChange change;
    change.mutable_deregistration()->set_host("host");
    change.mutable_deregistration()->set_service_id("proxy of " + destination);
    pb::Command command;
    command.set_catalog(change.SerializeAsString());
    REQUIRE(apply(command).result.code == errc::ok);
  }
};

TEST_CASE_FIXTURE(swept_partition, "orphans: capacities without limits") {
  for (std::size_t number = 0; number <= orphan_domain::rows_max; ++number)
    set_quota(std::to_string(number), 0);
  set_quota("limited", 5);
  set_quota("shop", 0, true);
  const auto found = find_orphans();
  REQUIRE(found.size() == 3);
  // A row that was written meanwhile starts its retention again.
  set_quota("1", 7);
  set_quota("2", 0);
  CHECK(delete_orphans(found) == orphan_domain::rows_max);
  CHECK(state.count(model::group_capacity_table::id) == 3);
  CHECK(state.count(model::space_capacity_table::id) == 0);

  pb::Command command;
  model::pack(orphan_domain::number, found.back(), command);
  mirror::backlog due(partition_id{0}, log_index{});
  CHECK(due.note(command, log_index{1}));
  CHECK_FALSE(due.kinds_to_sweep().empty());
}

TEST_CASE_FIXTURE(swept_partition, "orphans: a command deletes nothing else") {
  set_quota("limited", 5);
  apply(publish("text"));
  const auto before = state.rows;
  for (const auto table :
       {model::group_capacity_table::id, model::config_table::id}) {
    pb::orphans::Batch batch;
    batch.set_table(std::to_underlying(table));
    state.scan(table, {}, [&](std::string_view key, std::string_view value) {
      batch.add_rows()->set_key(std::string(key));
      batch.mutable_rows(0)->set_value(std::string(value));
      return false;
    });
    REQUIRE(batch.rows_size() == 1);
    pb::Command command;
    model::pack(orphan_domain::number, batch, command);
    CHECK(apply(command).result.id == 0);
  }
  CHECK((state.rows == before));
}

TEST_CASE_FIXTURE(swept_partition, "orphans: the guards of removed copies") {
  apollo::nx::Change shown;
  shown.mutable_show()->mutable_config()->set_namespace_id("apollo");
  shown.mutable_show()->mutable_config()->set_group("shop:default");
  shown.mutable_show()->mutable_config()->set_data_id("a.txt");
  shown.mutable_show()->set_content("text");
  pb::SyncChange synced;
  synced.set_source("cluster");
  *synced.mutable_config()->mutable_key() = config();
  synced.mutable_config()->set_content("text");
  pb::bridge::Change::Protection protection;
  protection.set_space("shop");
  protection.set_name("old");
  protection.set_is_read_only(true);
  const auto write_all = [&] {
    write<model::apollo_nacos_domain>(shown);
    write<model::sync_domain>(synced);
    model::bridged::protect({now, partition, log_index{++last}, state},
                            protection);
  };
  write_all();
  CHECK(sweep() == 0);
  shown.mutable_show()->clear_content();
  synced.mutable_config()->clear_content();
  protection.set_is_read_only(false);
  write_all();
  CHECK(sweep() == 3);
  for (const int table : {157, 158, 201, 202, 203, 226})
    CHECK(state.count(static_cast<table_id>(table)) == 0);
}

TEST_CASE_FIXTURE(swept_partition, "orphans: rows of a former follower") {
  mark_home("dc2");
  pb::federation::Change change;
  *change.mutable_config()->mutable_key() = config();
  change.mutable_config()->set_home("dc2");
  change.mutable_config()->mutable_config()->mutable_formal()->set_md5("1");
  write<model::federation_domain>(change);
  CHECK(sweep() == 0);
  mark_home({});
  CHECK(sweep() == 1);
  CHECK(state.count(model::federated::marker_table_id) == 0);
  REQUIRE(apply(remove()).result.existed);
  // A former home has yet to compare its configs with the new one's.
  mark_home("dc2", true);
  CHECK(sweep() == 0);
  mark_home({});
  CHECK(sweep() == 2);
  CHECK(state.count(model::federated::received_table_id) == 0);
}

TEST_CASE_FIXTURE(swept_partition, "orphans: a notice waits for the mirror") {
  apollo::ap::Author author;
  author.set_user("apollo");
  apollo::work work{state, 1, author};
  apollo::nx::Rules rules;
  rules.add_targets()->set_env("DEV");
  rules.mutable_targets(0)->set_space("apollo");
  apollo::adopt_rules(work, rules);
  const auto run_mirror = [&] {
    apollo::pass_notices(work, apollo::pending_for_mirror(state, rules).then());
  };
  apollo::ap::App app;
  app.set_app("shop");
  app.set_name("shop");
  const std::vector<std::string> envs{"DEV"};
  REQUIRE(apollo::make_app(work, app, envs));
  const auto row = apollo::rows_of<apollo::namespaces>(state, {}).at(0);
  apollo::announce(work, row);
  run_mirror();
  CHECK(sweep() == 0);
  apollo::erase_namespace(work, row);
  CHECK(sweep() == 0);
  run_mirror();
  REQUIRE(state.count(table_id{195}) == 1);
  CHECK(sweep() == 1);
  for (const int table : {160, 161, 195})
    CHECK(state.count(static_cast<table_id>(table)) == 0);
}

TEST_CASE_FIXTURE(swept_partition, "orphans: marks of a migration") {
  pb::apollo::migration::Change change;
  change.set_env("DEV");
  for (const auto* name : {"kept", "deleted"}) {
    auto& app = *change.add_units()->mutable_app();
    app.set_app(name);
    app.set_name(name);
  }
  write<model::apollo_migration_domain>(change);
  REQUIRE(state.count(table_id{198}) == 2);
  CHECK(sweep() == 0);
  apollo::apps::erase(state, apollo::app_key("deleted"));
  CHECK(sweep() == 1);
  CHECK(state.count(table_id{198}) == 1);
}

TEST_CASE_FIXTURE(swept_partition, "orphans: virtual IPs without a proxy") {
  CHECK(register_proxy("web") == "240.0.0.1");
  CHECK(register_proxy("db") == "240.0.0.2");
  CHECK(sweep() == 0);
  deregister_proxy("web");
  auto found = find_orphans();
  REQUIRE(found.size() == 1);
  CHECK(register_proxy("web") == "240.0.0.1");
  CHECK(delete_orphans(found) == 0);
  deregister_proxy("web");
  found = find_orphans();
  REQUIRE(found.size() == 1);
  const auto done = write<orphan_domain>(found.front());
  CHECK(done.result.id == 1);
  // The catalog in memory learns of the document and of its kind's index.
  CHECK(done.events.size() == 2);
  CHECK(register_proxy("cache") == "240.0.0.1");
}

} // namespace orphan_cases
} // namespace
