#include <doctest/doctest.h>

#include <map>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/model/ai/domain.hpp"
#include "actors/core/model/ai/mcp.hpp"
#include "actors/core/model/config/registry_index.hpp"
#include "tests/unit/actors/core/model_fixture.hpp"

namespace muster::test {

namespace {

namespace ai = model::ai;
using id_list = std::vector<std::string>;

pb::ConfigKey server_key(const std::string& space, const std::string& id) {
  pb::ConfigKey key;
  key.set_namespace_id(space);
  key.set_group(std::string(ai::mcp::stored_as.index_group));
  key.set_data_id(id + std::string(ai::mcp::stored_as.index_suffix));
  return key;
}

pb::Command put_server(const std::string& space, const std::string& id,
                       const std::string& name, bool is_unique = false) {
  auto command =
      model_fixture::publish(R"({"name":")" + name + "\"}",
                             std::string(is_unique ? ai::cas_unique_name : ""));
  *command.mutable_config_publish()->mutable_key() = server_key(space, id);
  return command;
}

pb::Command build_step() {
  pb::Command command;
  model::pack(model::ai_domain::number, pb::AiCommand(), command);
  return command;
}

std::string entry_name(const std::string& json) {
  const auto parsed = ai::parse_value(json);
  return ai::text_in(ai::object_of(parsed), "name");
}

id_list pending_ids(const state_reader& state, bool may_scan) {
  id_list ids;
  pb::AiQuery wanted;
  wanted.mutable_pending()->set_may_scan(may_scan);
  do {
    pb::AiAnswer found;
    model::ai_domain::query(state, wanted, found);
    for (const auto& one : found.pending())
      ids.push_back(one.key().data_id());
    wanted.mutable_pending()->set_from(found.next());
  } while (!wanted.pending().from().empty());
  return ids;
}

/// The expected names by namespace and ID, beside the tables.
struct registry_model : model_fixture {
  std::map<std::pair<std::string, std::string>, std::string> names;
  std::mt19937 random;

  explicit registry_model(unsigned seed) : random(seed) {}

  std::string pick(unsigned count) { return std::to_string(random() % count); }

  id_list expected(const std::string& space, const std::string& name) const {
    id_list ids;
    for (const auto& [key, its] : names)
      if (key.first == space && its == name)
        ids.push_back(key.second);
    return ids;
  }

  void write_randomly() {
    const auto space = pick(3);
    const auto id = pick(1200);
    const auto name = pick(300);
    const auto kind = random() % 4;
    auto command = put_server(space, id, name, kind == 0);
    if (kind == 0 && ai::is_indexed(state)) {
      const bool is_free =
          !names.contains({space, id}) && expected(space, name).empty();
      REQUIRE((apply(command).result.code == errc::ok) == is_free);
      if (is_free)
        names[{space, id}] = name;
    } else if (kind == 1) {
      *command.mutable_config_remove()->mutable_key() = server_key(space, id);
      apply(command);
      names.erase({space, id});
    } else if (kind == 2 && random() % 4 == 0) {
      command.mutable_config_publish()->mutable_key()->set_group(
          random() % 2 == 0 ? "agent" : "mcp-tools");
      apply(command);
    } else if (apply(command).result.code == errc::ok) {
      names[{space, id}] = name;
    }
  }
};

} // namespace

TEST_CASE("the name of an entry is read from valid JSON only") {
  CHECK(entry_name(R"( {"a":[{"name":"x"},-1.5e+3,null], "name" : "y"} )")
        == "y");
  CHECK(entry_name(R"({"name":"x","n\u0061me":"a\/\ud83d\ude00"})")
        == "a/\xF0\x9F\x98\x80");
  CHECK(entry_name(R"({"name":42})") == "42");
  for (const auto* json :
       {"", R"([{"name":"x"}])", R"({"name":"x")", R"({"name":"x",})",
        R"({"name":"x"}y)", R"({"name":["x"]})", R"({"name":"x","a":01})",
        R"({"name":"\ud83d"})", R"({"name":"\u12)", R"({"name":"\)"})
    CHECK(entry_name(json).empty());
  CHECK(entry_name(std::string(100'000, '[')).empty());
}

TEST_CASE("pending writes are found with and without the index") {
  model_fixture f;
  const auto put = [&f](const std::string& group, const std::string& data_id,
                        const std::string& content) {
    auto command = model_fixture::publish(content);
    command.mutable_config_publish()->mutable_key()->set_group(group);
    command.mutable_config_publish()->mutable_key()->set_data_id(data_id);
    f.apply(command);
  };
  const std::string pending = R"({"musterPending":{"parts":{}}})";
  id_list expected;
  for (int n = 1000; n < 2100; ++n) {
    expected.push_back(std::to_string(n));
    put("agent", expected.back(), pending);
  }
  put("agent", "done", R"({"name":"musterPending"})");
  put("agent-version", "part", pending);
  put("nacos-ai-prompt", "p.1.0.0.json", pending);
  expected.emplace_back("s.json");
  put("nacos-ai-skill", expected.back(), pending);
  CHECK(pending_ids(f.state, true) == expected);
  CHECK(pending_ids(f.state, false).empty());
  f.apply(build_step());
  f.apply(build_step());
  CHECK(pending_ids(f.state, false) == expected);
  put("nacos-ai-skill", "s.json", "{}");
  expected.back() = "t.json";
  put("nacos-ai-skill", expected.back(), pending);
  CHECK(pending_ids(f.state, false) == expected);
}

TEST_CASE("released commands ignore the MCP index until it is built") {
  model_fixture f;
  CHECK(f.apply(put_server("s", "1", "x", true)).result.code == errc::ok);
  CHECK(f.apply(put_server("s", "2", "x", true)).result.code == errc::ok);
  CHECK(ai::mcp_ids_named(f.state, "s", "x").empty());
  CHECK(model::command_set(build_step()) == 7);
  f.apply(build_step());
  CHECK(ai::mcp_ids_named(f.state, "s", "x") == id_list{"1", "2"});
  CHECK(f.apply(put_server("s", "3", "x", true)).result.code == errc::aborted);
  CHECK(f.apply(put_server("t", "3", "x", true)).result.code == errc::ok);
}

TEST_CASE("the MCP index follows writes before, during and after its build") {
  for (unsigned seed = 1; seed <= 3; ++seed) {
    CAPTURE(seed);
    registry_model m(seed);
    for (int i = 0; i < 4000; ++i)
      m.write_randomly();
    int batches = 0;
    while (!ai::is_indexed(m.state)) {
      REQUIRE(++batches < 10);
      m.apply(build_step());
      for (int i = 0; i < 400; ++i)
        m.write_randomly();
    }
    CHECK(batches > 1);
    for (const auto* space : {"0", "1", "2"})
      for (int number = 0; number < 300; ++number) {
        const auto name = std::to_string(number);
        REQUIRE(ai::mcp_ids_named(m.state, space, name)
                == m.expected(space, name));
      }
  }
}

} // namespace muster::test
