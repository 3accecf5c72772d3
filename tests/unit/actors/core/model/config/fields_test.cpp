// The table of a config's metadata must know every field that is stored.
#include "actors/core/model/config/fields.hpp"

#include <set>
#include <string>

#include <doctest/doctest.h>
#include <google/protobuf/descriptor.h>

#include "tests/unit/actors/core/model_fixture.hpp"

using namespace muster;

namespace {
namespace metadata {

/// The fields of a record that its author does not set as metadata.
const std::set<std::string> other_fields{
    "id",        "content",        "md5",
    "type",      "user",           "encrypted_data_key",
    "source_ip", "create_time_ms", "modify_time_ms",
    "revision",  "gray_count"};

/// Gives each field of the metadata its own name as its value.
template <class Message>
void fill(Message& message) {
  const auto& record = *pb::ConfigRecord::descriptor();
  for (int index = 0; index < record.field_count(); ++index) {
    const std::string name(record.field(index)->name());
    if (other_fields.contains(name))
      continue;
    const auto* field = Message::descriptor()->FindFieldByName(name);
    REQUIRE_MESSAGE(field != nullptr, name);
    Message::GetReflection()->SetString(&message, field, name);
  }
}

} // namespace metadata
} // namespace

TEST_CASE("the table copies and compares all metadata of a record") {
  pb::ConfigRecord filled;
  metadata::fill(filled);
  pb::ConfigRecord copy;
  model::copy_fields(filled, copy);
  CHECK(copy.DebugString() == filled.DebugString());
  for (const auto& field : model::config_fields) {
    CHECK(field.get(filled) == field.about.name);
    copy = filled;
    field.edit(copy) = "other";
    CHECK(!model::have_same_fields(filled, copy));
  }
}

TEST_CASE_FIXTURE(test::model_fixture, "the history keeps all metadata") {
  auto command = publish("text");
  metadata::fill(*command.mutable_config_publish());
  apply(command);
  apply(remove());
  const auto rows = history();
  REQUIRE(rows.size() == 2);
  for (const auto& field : model::config_fields)
    CHECK(field.get(rows.front()) == field.about.name);
}
