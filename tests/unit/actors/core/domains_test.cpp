// How commands and queries find their domain, and a small domain from its first
// command to what others hear of it.
#include <doctest/doctest.h>

#include <initializer_list>
#include <variant>

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include "actors/core/model/answer.hpp"
#include "actors/core/model/domains.hpp"
#include "actors/core/watch/change_feed.hpp"
#include "tests/harness/support/map_state.hpp"
#include "tests/unit/actors/core/notes.hpp"

using namespace muster;
using namespace muster::test;
using google::protobuf::FieldDescriptor;

namespace {

using notes = model::domain_list<note_domain>;

struct noted {
  map_state state;
  std::uint64_t last = 0;

  model::applied apply(const Command& command) {
    REQUIRE(notes::check(command).value());
    auto done = notes::apply({1'000, partition_id{3}, log_index{++last}, state},
                             command);
    REQUIRE(done);
    return std::move(*done);
  }

  static Command put(const std::string& name,
                     std::initializer_list<const char*> tags) {
    Command command;
    command.mutable_note_put()->set_name(name);
    for (const auto* tag : tags)
      command.mutable_note_put()->mutable_record()->add_tags(tag);
    return command;
  }

  Notes tagged(const std::string& tag, std::uint32_t limit,
               const std::string& from = {}) const {
    Query query;
    query.mutable_tagged()->set_tag(tag);
    query.mutable_tagged()->set_limit(limit);
    query.mutable_tagged()->set_from(from);
    Answer answer;
    REQUIRE(notes::query(state, query, answer));
    return answer.notes();
  }
};

model::row_changed note_changed(const std::string& name, bool removed) {
  return {note_table::id, key_codec::encode(name), removed};
}

/// Sets a field, whatever its type, to what means something.
void set(google::protobuf::Message& message, const FieldDescriptor* field) {
  const auto& access = *message.GetReflection();
  if (field->cpp_type() == FieldDescriptor::CPPTYPE_MESSAGE)
    access.MutableMessage(&message, field);
  else if (field->cpp_type() == FieldDescriptor::CPPTYPE_BOOL)
    access.SetBool(&message, field, true);
  else
    access.SetString(&message, field, "x");
}

} // namespace

TEST_CASE_FIXTURE(noted, "domain: from a command to index, query and event") {
  Command nameless;
  nameless.mutable_note_put();
  CHECK_FALSE(notes::check(nameless).value());
  CHECK_FALSE(notes::check(Command{}));
  CHECK_FALSE(notes::apply({0, {}, {}, state}, Command{}));

  const auto before = state;
  const auto first = apply(put("a", {"red", "blue"}));
  REQUIRE(first.events.size() == 1);
  CHECK(first.events[0].index == log_index{1});
  CHECK(std::get<model::row_changed>(first.events[0].what)
        == note_changed("a", false));
  CHECK(apply(put("a", {"red"})).result.existed);
  apply(put("b", {"red"}));
  apply(put("c", {"red"}));

  const auto page = tagged("red", 2);
  REQUIRE(page.names_size() == 2);
  CHECK(page.names(0) == "a");
  CHECK(page.names(1) == "b");
  const auto rest = tagged("red", 2, page.next());
  REQUIRE(rest.names_size() == 1);
  CHECK(rest.names(0) == "c");
  CHECK(rest.next().empty());
  CHECK(tagged("blue", 2).names().empty());

  // A snapshot tells the same as the commands it stands for.
  std::vector<model::row_changed> told;
  const auto hear = [&](const model::any_change& what) {
    told.push_back(std::get<model::row_changed>(what));
  };
  notes::differences(before, state, hear);
  CHECK(told
        == std::vector{note_changed("a", false), note_changed("b", false),
                       note_changed("c", false)});

  Command remove;
  remove.mutable_note_remove()->add_name("a");
  remove.mutable_note_remove()->add_name("never there");
  remove.mutable_note_remove()->add_name("c");
  const auto gone = apply(remove);
  REQUIRE(gone.events.size() == 2);
  CHECK(std::get<model::row_changed>(gone.events[1].what)
        == note_changed("c", true));

  // So do other nodes that follow the partition.
  watch::change_feed feed{10};
  feed.begin(log_index{last - 1});
  for (const auto& each : gone.events)
    feed.add(each.index, each.what);
  feed.reach(log_index{last});
  const auto followed = feed.since(log_index{last - 1}, 10);
  REQUIRE(followed);
  REQUIRE(followed->changes.size() == 2);
  CHECK(std::get<model::row_changed>(followed->changes[0].what)
        == note_changed("a", true));
}

TEST_CASE("domains: every kind of command and query has a domain") {
  const auto& bodies = *pb::Command::descriptor()->FindOneofByName("body");
  for (int i = 0; i < bodies.field_count(); ++i) {
    CAPTURE(bodies.field(i)->name());
    pb::Command command;
    set(command, bodies.field(i));
    if (command.has_packed()) {
      CHECK(!model::domains::check(command)); // no domain has the number 0
      command.mutable_packed()->set_domain(model::lock_domain::number);
    }
    CHECK(model::domains::check(command));
  }
  const auto& kinds = *pb::Query::descriptor()->FindOneofByName("what");
  for (int i = 0; i < kinds.field_count(); ++i) {
    const auto* kind = kinds.field(i);
    CAPTURE(kind->name());
    pb::Query query;
    set(query, kind);
    if (query.has_packed())
      query.mutable_packed()->set_domain(model::lock_domain::number);
    pb::Answer answer;
    // A config is known without the tables, and the feed is not in them.
    const bool is_row = !query.has_config() && !query.has_feed();
    CHECK(model::answer(map_state{}, query, answer) == is_row);
    CHECK((answer.what_case() != pb::Answer::WHAT_NOT_SET) == is_row);
  }
}

TEST_CASE("queries: their bytes are those of released nodes") {
  pb::Query names;
  names.set_at_least(5);
  names.set_config_names_in("public");
  CHECK(names.SerializeAsString() == "\x08\x05\x1A\x06public");
  pb::Query counts;
  counts.set_config_counts(true);
  CHECK(counts.SerializeAsString() == "\x20\x01");
  pb::Query history;
  history.mutable_history()->mutable_config()->set_data_id("d");
  history.mutable_history()->set_before(3);
  history.mutable_history()->set_limit(4);
  CHECK(history.SerializeAsString()
        == "\x2A\x09\x0A\x03\x1A\x01"
           "d\x10\x03\x18\x04");

  pb::Answer answer;
  REQUIRE(answer.ParseFromString("\x12\x0D\x0A\x0B\x0A\x01s\x12\x01g\x1A\x03"
                                 "abc0\x07"));
  REQUIRE(answer.config_names().names_size() == 1);
  CHECK(answer.config_names().names(0).data_id() == "abc");
  CHECK(answer.read_at() == 7);
  REQUIRE(answer.ParseFromString("\x1A\x07\x0A\x05\x0A\x01s\x10\x02"));
  CHECK(answer.config_counts().rows(0).count() == 2);
}
