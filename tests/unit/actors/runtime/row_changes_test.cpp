// A subscriber of a table is notified of each changed row, here or in a
// partition that another node has.
#include <doctest/doctest.h>

#include "actors/core/model/table.hpp"
#include "actors/runtime/partition/partition_wire.hpp"
#include "tests/unit/actors/runtime/naming_harness.hpp"

using namespace muster;
using namespace muster::test;

TEST_CASE("rows: a table's subscriber receives each change") {
  naming_node n;
  n.start();
  told out;
  const auto table_actor = n.watcher(out);
  n.context.owners.add_row_subscriber(table_id::name_space, table_actor);
  const auto put = [&](const std::string& id) {
    auto command = std::make_shared<pb::Command>();
    command->mutable_namespace_put()->set_id(id);
    REQUIRE(n.ask<model::outcome>(n.replica, api::propose{{}, command}));
  };
  put("one");
  put("two");
  REQUIRE(out.events.size() == 2);
  CHECK(out.events[0].index < out.events[1].index);
  CHECK(std::get<model::row_changed>(out.events[1].what)
        == model::row_changed{table_id::name_space, key_codec::encode("two"),
                              false});
  n.context.owners.drop_row_subscriber(table_id::name_space, table_actor);
  put("three");
  CHECK(out.events.size() == 2);
}

TEST_CASE("rows: changes of all kinds cross to other nodes") {
  const auto crossed = [](const model::any_change& what) {
    pb::FedChange wire;
    runtime::to_wire({log_index{7}, what}, wire);
    pb::FedChange there;
    REQUIRE(there.ParseFromString(wire.SerializeAsString()));
    const auto out = runtime::from_wire(there);
    CHECK(out.at == log_index{7});
    return out.what;
  };
  const model::row_changed row{table_id::name_space, std::string("a\0\xFF", 3),
                               true};
  CHECK(std::get<model::row_changed>(crossed(row)) == row);
  const model::service_changed service{{"s", "g", "n"}, true};
  const auto found = std::get<model::service_changed>(crossed(service));
  CHECK(found.key == service.key);
  CHECK(found.removed);
  const model::config_changed config{
      nullptr, {"s", "g", "d"}, true, false, true};
  const auto there = std::get<model::config_changed>(crossed(config));
  CHECK(there.key == config.key);
  CHECK(there.content_changed);
  CHECK_FALSE(there.created);
  CHECK(there.removed);
}

TEST_CASE("rows: a config's change reads as released nodes write it") {
  pb::FedChange wire;
  runtime::to_wire(
      {log_index{7},
       model::config_changed{nullptr, {"s", "g", "d"}, true, true, false}},
      wire);
  CHECK(wire.SerializeAsString()
        == "\x08\x07\x12\x09\x0A\x01s\x12\x01g\x1A\x01"
           "d\x18\x01 \x01");
}
