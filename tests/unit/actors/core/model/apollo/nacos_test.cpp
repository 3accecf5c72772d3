// What a former leader proposes late, which no cluster can be made to do at
// will.
#include <doctest/doctest.h>

#include "actors/core/mirror/backlog.hpp"
#include "actors/core/model/apollo/making.hpp"
#include "actors/core/model/apollo/nacos/links.hpp"
#include "tests/harness/support/map_state.hpp"

using namespace muster;
using namespace muster::model::apollo;
using domain = model::apollo_nacos_domain;

namespace {

nx::Version version(std::uint64_t revision, const std::string& value) {
  nx::Version out;
  out.set_revision(revision);
  out.set_md5(value);
  if (!value.empty()) {
    out.add_values()->set_key("n");
    out.mutable_values(0)->set_value(value);
  }
  return out;
}

pb::Command showing(std::uint64_t revision, const std::string& content) {
  nx::Change what;
  auto& shown = *what.mutable_show();
  shown.mutable_config()->set_namespace_id("apollo");
  shown.mutable_config()->set_group("shop:default");
  shown.mutable_config()->set_data_id("a.txt");
  shown.set_revision(revision);
  shown.set_content(content);
  pb::Command command;
  model::pack(domain::number, what, command);
  return command;
}

} // namespace

TEST_CASE("a config that was taken away is not brought back") {
  test::map_state state;
  log_index index;
  const auto content_after = [&](const pb::Command& command) {
    mirror::backlog due(partition_id{1}, index);
    ++index.value;
    model::apply(command, partition_id{1}, index, state);
    CHECK(due.note(command, index));
    const auto now =
        model::load_config(state, {"apollo", "shop:default", "a.txt"});
    return now ? now->formal->content : "";
  };
  CHECK(content_after(showing(2, "two")) == "two");
  CHECK(content_after(showing(1, "one")) == "two");
  CHECK(content_after(showing(4, "")) == "");
  CHECK(content_after(showing(3, "three")) == "");
  CHECK(content_after(showing(5, "five")) == "five");
}

TEST_CASE("a version of a linked config is released once") {
  test::map_state state;
  ap::Author by;
  by.set_user("apollo");
  work on{state, 1, by};
  ap::App app;
  app.set_app("shop");
  app.set_name("shop");
  const std::vector<std::string> envs{"DEV"};
  REQUIRE(make_app(on, app, envs));
  nx::Change::MakeLink wanted;
  *wanted.mutable_place() = place_of("DEV", "shop", "default", "db");
  wanted.mutable_config()->set_data_id("db");
  *wanted.mutable_first() = version(10, "a");
  const auto link = make_link(on, wanted);
  REQUIRE(link);

  const auto problem_after = [&](const nx::Version& next) {
    nx::Change::Follow follow;
    follow.set_namespace_id(link->row().id());
    *follow.mutable_version() = next;
    const auto done = follow_link(on, follow);
    REQUIRE(done);
    return done->followed().problem();
  };
  for (const auto& next : {version(12, "b"), version(12, "b"), version(11, "c"),
                           version(10, ""), version(13, "b")})
    CHECK(problem_after(next) == "");
  CHECK(problem_after(version(13, "")) == "the config was deleted");
  CHECK(problem_after(version(13, "b")) == "the config was deleted");
  CHECK(problem_after(version(15, "d")) == "");

  std::string newest_first;
  for (const auto& one : rows_of<releases>(state, encode(link->row().id())))
    newest_first += one.values(0).value();
  CHECK(newest_first == "dba");

  // Older members keep the link's position, so that needs their upgrade.
  auto older = state;
  work as_older{older, 1, by};
  erase_namespace(as_older, link->row());
  CHECK(older.count(link_position_table) == 1);
  model::activate_set(state, link_removal_command_set);
  erase_namespace(on, link->row());
  CHECK(state.count(link_position_table) == 0);
}
