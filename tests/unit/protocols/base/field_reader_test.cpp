// The options of the shared JSON field reader. Nacos' conversions are tested in
// nacos_http/json_fields_test.cpp.
#include <doctest/doctest.h>

#include <cstdint>
#include <optional>

#include "actors/core/base/text.hpp"
#include "protocols/base/fields/field_reader.hpp"

using namespace muster;

namespace {

constexpr auto mixed_fields =
    R"({"n":"12","flag":true,"null":null,"empty":"","list":[],"word":"x"})";

std::optional<std::int64_t> digits_only(const common::json_value& from) {
  return parse_number<std::int64_t>(from.text());
}

} // namespace

TEST_CASE("field reader: the first rejected field is reported") {
  const auto body = common::parse_json(mixed_fields);
  REQUIRE(body);
  const frontend::field_dialect dialect{.to_whole = &digits_only};
  std::optional<error> first;
  frontend::field_reader in(**body, dialect, &first);
  CHECK(in.number("n", 7) == 12);
  CHECK(in.number("absent", 7) == 7);
  CHECK(in.text_or("flag") == "true");
  CHECK(in.good());
  CHECK_FALSE(first);

  CHECK(in.number("empty", 7) == 7);
  CHECK(in.text_or("list", "fallback") == "fallback");
  CHECK_FALSE(in.good());
  REQUIRE(first);
  CHECK(first->code == errc::invalid_argument);
  CHECK(first->message == "empty must be a whole number");
}

TEST_CASE("field reader: a dialect can convert numbers from text") {
  const auto body = common::parse_json(mixed_fields);
  REQUIRE(body);
  const frontend::field_dialect dialect{.to_whole = &digits_only,
                                        .converts_from_text = true};
  std::optional<error> first;
  frontend::field_reader in(**body, dialect, &first);
  CHECK(in.number("null", 7) == 7);
  CHECK(in.number("empty", 7) == 7);
  CHECK(in.good());
  CHECK(in.number("list", 7) == 7);
  REQUIRE(first);
  CHECK(first->message == "list must be a string");
}

TEST_CASE("field reader: a dialect can reject booleans as strings") {
  const auto body = common::parse_json(mixed_fields);
  REQUIRE(body);
  const frontend::field_dialect dialect{.flags_are_text = false};
  frontend::field_reader in(**body, dialect);
  CHECK(in.text_or("word") == "x");
  CHECK_FALSE(in.text("null"));
  CHECK(in.good());
  CHECK_FALSE(in.text("flag"));
  CHECK_FALSE(in.good());
}
