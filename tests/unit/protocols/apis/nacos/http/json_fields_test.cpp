// Conversions of JSON from clients. The rows were made by Jackson 2.18 with the
// settings of Nacos 3.1.
#include <doctest/doctest.h>

#include <string>

#include "protocols/apis/nacos/codec/json_fields.hpp"

using namespace muster;
using namespace muster::nacos;

namespace {

template <class Value>
std::string shown(const std::optional<Value>& value) {
  if (!value)
    return "-";
  auto text = std::to_string(*value);
  if (text.contains('.')) {
    text.erase(text.find_last_not_of('0') + 1);
    if (text.ends_with('.'))
      text.pop_back();
  }
  return text;
}

std::string flag_of(const common::json_value& value) {
  const auto flag = to_flag(value);
  return !flag ? "-" : *flag ? "true" : "false";
}

} // namespace

TEST_CASE("json fields: numbers, flags and texts stand for each other") {
  struct row {
    std::string_view json, whole, real, flag, text;
  };
  for (const auto& [json, whole, real, flag, text] : {
           row{"8080", "8080", "8080", "true", "8080"},
           row{R"("8080")", "8080", "8080", "-", "8080"},
           row{R"(" 8080 ")", "8080", "8080", "-", " 8080 "},
           row{R"("+5")", "5", "5", "-", "+5"},
           row{"-5", "-5", "-5", "true", "-5"},
           row{"8848.0", "8848", "8848", "-", "8848.0"},
           row{"1.50", "1", "1.5", "-", "1.50"},
           row{R"("8848.0")", "-", "8848", "-", "8848.0"},
           row{"1e3", "1000", "1000", "-", "1e3"},
           row{R"("1e3")", "-", "1000", "-", "1e3"},
           row{R"("")", "0", "0", "false", ""},
           row{R"("  ")", "0", "0", "false", "  "},
           row{R"("null")", "0", "0", "false", "null"},
           row{"null", "0", "0", "false", "-"},
           row{"true", "-", "-", "true", "true"},
           row{R"("True")", "-", "-", "true", "True"},
           row{R"("TRUE")", "-", "-", "true", "TRUE"},
           row{R"("tRue")", "-", "-", "-", "tRue"},
           row{R"("yes")", "-", "-", "-", "yes"},
           row{R"("False")", "-", "-", "false", "False"},
           row{"0", "0", "0", "false", "0"},
           row{"-0", "0", "0", "false", "-0"},
           row{"1", "1", "1", "true", "1"},
           row{R"("1")", "1", "1", "-", "1"},
           row{"12345678901234567890123", "-", "12345678901234567741440",
               "true", "12345678901234567890123"},
           row{R"("abc")", "-", "-", "-", "abc"},
           row{R"("+-5")", "-", "-", "-", "+-5"},
           row{"[]", "-", "-", "-", "fault"},
           row{"{}", "-", "-", "-", "fault"},
       }) {
    CAPTURE(json);
    const auto document = "{\"x\":" + std::string{json} + "}";
    const auto parsed = common::parse_json(document);
    REQUIRE(parsed);
    const auto& value = *(*parsed)->find("x");
    CHECK(shown(to_whole(value)) == whole);
    CHECK(shown(to_real(value)) == real);
    CHECK(flag_of(value) == flag);
    json_fields in(**parsed);
    const auto word = in.text("x");
    CHECK((!in.good() ? "fault" : word.value_or("-")) == text);
  }
}

TEST_CASE("json fields: what is absent has a fallback, faults stick") {
  const auto parsed =
      common::parse_json(R"({"n":null,"o":{},"l":[1],"bad":"x"})");
  REQUIRE(parsed);
  json_fields in(**parsed);
  CHECK(in.number("none", 7) == 7);
  CHECK(in.number("n", 7) == 0);
  CHECK(in.flag("none", true));
  CHECK_FALSE(in.flag("n", true));
  CHECK(in.text_or("none", "d") == "d");
  CHECK(in.object("none") == nullptr);
  CHECK(in.object("n") == nullptr);
  CHECK(in.object("o") != nullptr);
  CHECK(in.array("l")->items().size() == 1);
  CHECK(in.good());
  CHECK(in.number("bad", 7) == 7);
  CHECK_FALSE(in.good());
  CHECK(in.array("o") == nullptr);
}
