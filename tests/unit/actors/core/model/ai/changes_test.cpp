#include <doctest/doctest.h>

#include <string>
#include <variant>

#include "actors/core/mirror/backlog.hpp"
#include "actors/core/model/ai/domain.hpp"
#include "actors/core/model/ai/entry.hpp"
#include "actors/core/model/command_set.hpp"
#include "tests/unit/actors/core/model_fixture.hpp"

namespace muster::test {

namespace {

namespace ai = model::ai;

pb::AiChange request_to(const std::string& group, const std::string& data_id,
                        const std::string& name) {
  pb::AiChange out;
  out.mutable_key()->set_namespace_id("public");
  out.mutable_key()->set_group(group);
  out.mutable_key()->set_data_id(data_id);
  out.set_name(name);
  out.set_user("ann");
  out.set_bytes_max(ai::change_bytes_max);
  out.set_may_create(true);
  return out;
}

pb::AiChange put_card(const std::string& name, const std::string& version,
                      const std::string& description = "",
                      pb::AiPut::Mode mode = pb::AiPut::RELEASE) {
  auto out = request_to("agent", name, name);
  const ai::object card{
      {"name", name}, {"version", version}, {"description", description}};
  out.mutable_put()->set_document(ai::stored_json(card));
  out.mutable_put()->set_mode(mode);
  out.mutable_put()->set_as_latest(true);
  return out;
}

pb::AiChange edit_skill(pb::AiStep::Kind kind, bool flag = false) {
  auto out = request_to("nacos-ai-skill", "pdf.json", "pdf");
  auto& step = *out.mutable_edit()->add_steps();
  step.set_kind(kind);
  step.set_text(R"({"skillMd":"x"})");
  step.set_flag(flag);
  return out;
}

pb::Command command_of(const pb::AiChange& request) {
  pb::AiCommand body;
  *body.mutable_change() = request;
  pb::Command out;
  model::pack(model::ai_domain::number, body, out);
  return out;
}

/// Nothing finishes pending writes here unless a test does, so consecutive
/// changes are what concurrent writers on different nodes propose.
struct registry_fixture : model_fixture {
  model::outcome send(pb::AiChange request) {
    request.set_id(std::to_string(last + 1));
    const auto before = state.rows;
    auto out = apply(command_of(request)).result;
    if (out.code != errc::ok)
      CHECK(state.rows == before);
    return out;
  }

  pb::ConfigRecord record_of(const pb::AiChange& request) const {
    return model::config_table::get(state, model::key_of(request.key()))
        .value();
  }

  ai::entry entry_of(const pb::AiChange& request) const {
    const auto& key = request.key();
    return ai::to_entry(*ai::layout_of(key.group(), key.data_id()), "",
                        record_of(request).content(), 0);
  }

  void finish(const pb::AiChange& request) {
    auto stored = entry_of(request);
    stored.index[ai::change_member] = stored.change_id;
    auto command = publish(ai::stored_json(stored.index));
    *command.mutable_config_publish()->mutable_key() = request.key();
    apply(command);
  }
};

} // namespace

TEST_CASE_FIXTURE(registry_fixture, "concurrent versions are all committed") {
  REQUIRE(send(put_card("a", "1")).code == errc::ok);
  REQUIRE(send(put_card("a", "2")).code == errc::ok);
  const auto stored = entry_of(put_card("a", ""));
  CHECK(ai::array_in(stored.index, "versionDetails").size() == 2);
  CHECK(ai::text_in(stored.index, "latestPublishedVersion") == "2");
  const auto& parts = ai::object_in(stored.pending, "parts");
  CHECK((parts.contains("a-1") && parts.contains("a-2")));
  CHECK(send(put_card("a", "3", "", pb::AiPut::CREATE)).code == errc::aborted);
  CHECK(send(put_card("b", "1", "", pb::AiPut::UPDATE)).code == errc::aborted);
}

TEST_CASE_FIXTURE(registry_fixture, "only set 9 touches MCP resources") {
  const auto* part = "id-1-mcp-resources.json";
  auto request = request_to("mcp-server-versions", "id-mcp-versions.json", "m");
  const auto writes_in_set = [&](std::uint32_t set) {
    CHECK(model::command_set(command_of(request)) == set);
    REQUIRE(send(request).code == errc::ok);
    auto parts = ai::object_in(entry_of(request).pending, "parts");
    finish(request);
    return parts;
  };
  auto& put = *request.mutable_put();
  put.set_document(R"({"name":"m","version":"1"})");
  put.set_tools("{}");
  put.set_endpoint("{}");
  CHECK(!writes_in_set(7).contains(part));
  put.set_mode(pb::AiPut::UPDATE);
  put.set_resources(R"({"resources":[{"uri":"a"}]})");
  CHECK(ai::text_in(writes_in_set(9), part)
        == R"({"resources":[{"uri":"a"}],"resourceTemplates":[]})");
  SUBCASE("an empty specification deletes them") {
    put.set_resources("{}");
    CHECK(writes_in_set(9).at(part).is_null());
  }
  SUBCASE("a removal deletes them") {
    request.mutable_remove()->set_with_resources(true);
    CHECK(writes_in_set(9).at(part).is_null());
  }
  SUBCASE("an older removal keeps its effect") {
    request.mutable_remove();
    CHECK(!writes_in_set(7).contains(part));
  }
}

TEST_CASE_FIXTURE(registry_fixture, "pending writes cause a row event") {
  // The first change also activates the index.
  for (const auto* version : {"1", "2"}) {
    auto request = put_card("a", version);
    request.set_id(version);
    const model::row_changed expected{ai::pending_table_id,
                                      model::key_of(request.key())};
    int count = 0;
    for (const auto& each : apply(command_of(request)).events)
      if (const auto* row = std::get_if<model::row_changed>(&each.what))
        count += *row == expected ? 1 : 0;
    CHECK(count == 1);
  }
}

TEST_CASE_FIXTURE(registry_fixture, "a change waits for writes in its way") {
  REQUIRE(send(put_card("a", "1", "old")).code == errc::ok);
  const auto overwrite = put_card("a", "1", "new", pb::AiPut::UPDATE);
  auto large = put_card("a", "2");
  large.set_bytes_max(record_of(large).content().size() + 150);
  CHECK(send(overwrite).code == errc::aborted);
  CHECK(send(large).code == errc::aborted);
  finish(large);
  CHECK(send(large).code == errc::ok);
  CHECK(send(overwrite).code == errc::ok);
}

TEST_CASE_FIXTURE(registry_fixture, "two agents cannot share a card's config") {
  REQUIRE(send(put_card("a-b", "1")).code == errc::ok);
  CHECK(send(put_card("a", "b-1")).code == errc::already_exists);
  finish(put_card("a-b", "1"));
  CHECK(send(put_card("a", "b-1")).code == errc::already_exists);
  CHECK(send(put_card("a", "b-2")).code == errc::ok);
  CHECK(send(put_card("a-b", "2")).code == errc::already_exists);
}

TEST_CASE_FIXTURE(registry_fixture, "a new latest version must be current") {
  for (const auto* version : {"1", "2", "3"})
    REQUIRE(send(put_card("a", version, version)).code == errc::ok);
  auto removal = request_to("agent", "a", "a");
  finish(removal);
  auto& remove = *removal.mutable_remove();
  remove.set_latest(R"({"description":"2"})");
  remove.set_read_after("outdated");
  remove.set_version("1");
  CHECK(send(removal).code == errc::ok);
  CHECK(ai::text_in(entry_of(removal).index, "description") == "3");
  remove.set_version("3");
  CHECK(send(removal).code == errc::aborted);
  remove.set_read_after(entry_of(removal).change_id);
  CHECK(send(removal).code == errc::ok);
  CHECK(ai::text_in(entry_of(removal).index, "description") == "2");
}

TEST_CASE_FIXTURE(registry_fixture, "apply enforces the rules of assets") {
  auto draft = edit_skill(pb::AiStep::ADD_DRAFT);
  draft.set_may_create(false);
  CHECK(send(draft).code == errc::aborted);
  draft.set_may_create(true);
  CHECK(send(draft).data == "0.0.1");
  CHECK(send(draft).code == errc::aborted);
  CHECK(send(edit_skill(pb::AiStep::SUBMIT)).data == "0.0.1");
  CHECK(send(edit_skill(pb::AiStep::SUBMIT)).code == errc::aborted);
  CHECK(send(edit_skill(pb::AiStep::SET_PRIVATE, true)).code == errc::ok);
  draft.set_user("bob");
  CHECK(send(draft).code == errc::aborted);
  draft.set_is_admin(true);
  CHECK(send(draft).data == "0.0.2");
}

// Replicas of different builds must store the same bytes.
TEST_CASE_FIXTURE(registry_fixture, "the stored form of a change is fixed") {
  auto request = request_to("mcp-server-versions", "7-mcp-versions.json", "m");
  auto& put = *request.mutable_put();
  put.set_document(
      R"({"name":"m","version":"1","repository":{"a":0.1,"b":"\u00e9\n/"}})");
  put.set_tools("{}");
  put.set_endpoint("{}");
  REQUIRE(send(request).code == errc::ok);
  const auto record = record_of(request);
  CHECK(record.app_name() == "m");
  CHECK(record.tags() == "nacos.internal.config=mcp,mcpServerName=m");
  const std::string expected =
      R"({"versionDetails":[{"version":"1",)"
      R"("release_date":"1970-01-01T00:00:01Z","is_latest":true}],"id":"7",)"
      R"("name":"m","repository":{"a":1E-1,"b":"é\n/"},"capabilities":[],)"
      R"("latestPublishedVersion":"1","musterChange":"1","musterPending":)"
      R"({"parts":{"7-1-mcp-tools.json":null,"7-1-mcp-server.json":)"
      R"("{\"name\":\"m\",\"version\":\"1\",\"repository\":{\"a\":1E-1,)"
      R"(\"b\":\"é\\n/\"},\"versionDetail\":{\"version\":\"1\",)"
      R"(\"release_date\":\"1970-01-01T00:00:01Z\"},\"id\":\"7\",)"
      R"(\"capabilities\":[]}"},"services":{}}})";
  CHECK(record.content() == expected);
  request.mutable_key()->set_data_id("8-mcp-versions.json");
  CHECK(send(request).code == errc::aborted);
}

TEST_CASE("the SQL mirror follows changes to entries") {
  mirror::backlog work{partition_id{3}, log_index{}};
  CHECK(work.note(command_of(put_card("a", "1")), log_index{1}));
  CHECK_FALSE(work.is_empty());
}

} // namespace muster::test
