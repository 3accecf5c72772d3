// What the log says of writes.
#include <doctest/doctest.h>

#include "actors/core/model/describe.hpp"
#include "notes.pb.h"

using namespace muster;

TEST_CASE("describe: a write shows only its key and its caller") {
  pb::Command command;
  CHECK(model::describe(command) == "nothing");
  auto& publish = *command.mutable_config_publish();
  publish.mutable_key()->set_namespace_id("public");
  publish.mutable_key()->set_group("g");
  publish.mutable_key()->set_data_id("db.yml");
  publish.set_content("password: secret");
  publish.set_md5("1f3a");
  publish.set_encrypted_data_key("secret");
  publish.set_source_ip("10.0.0.9");
  CHECK(model::describe(command)
        == "config publish public/g/db.yml source_ip=10.0.0.9");

  auto& put = *command.mutable_instance_put();
  put.mutable_key()->set_namespace_id("n");
  put.mutable_key()->set_group("g");
  put.mutable_key()->set_service("s");
  put.mutable_record()->set_ip("10.0.0.1");
  put.mutable_record()->set_port(80);
  (*put.mutable_record()->mutable_metadata())["token"] = "secret";
  CHECK(model::describe(command).starts_with("instance put n/g/s"));
  CHECK(model::describe(command).find("ip=10.0.0.1") != std::string::npos);
  CHECK(model::describe(command).find("secret") == std::string::npos);

  command.mutable_member_change()->set_node(7);
  command.mutable_member_change()->set_kind(pb::MemberChange::REMOVE);
  CHECK(model::describe(command) == "member change node=7 kind=REMOVE");
}

TEST_CASE("describe: of many only the first few are named") {
  test::NoteRemove remove;
  CHECK(model::describe(remove, "note_remove") == "note remove");
  for (const auto* name : {"a", "b", "c", "d"})
    remove.add_name(name);
  CHECK(model::describe(remove, "note_remove") == "note remove name=a,b,c,d");
  for (int i = 0; i < 1'000; ++i)
    remove.add_name("e");
  CHECK(model::describe(remove, "note_remove")
        == "note remove name=a,b,c,d,1000 more");

  // Half a character is left out.
  test::NotePut put;
  put.set_name(std::string(255, 'x') + "\xC3\xA4");
  (*put.mutable_record()->mutable_links())["name"] = "secret";
  put.mutable_record()->add_tags("secret");
  CHECK(model::describe(put, "note_put")
        == "note put name=" + std::string(255, 'x'));

  pb::Command enter;
  enter.mutable_enter_cluster()->set_node(7);
  enter.mutable_enter_cluster()->add_founders()->set_node(8);
  CHECK(model::describe(enter) == "enter cluster node=7");
}
