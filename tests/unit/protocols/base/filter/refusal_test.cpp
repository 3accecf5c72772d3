// What is no expression, in the words of the real product; and the bounds.
#include <doctest/doctest.h>

#include <string>
#include <string_view>
#include <vector>

#include "protocols/base/filter/expression.hpp"
#include "tests/unit/protocols/base/filter/outcome.hpp"
#include "tests/unit/protocols/base/filter/shapes.hpp"

using namespace muster::filter;

namespace {

std::string repeated(std::string_view text, std::size_t times) {
  std::string all;
  for (std::size_t i = 0; i < times; ++i)
    all += text;
  return all;
}

void check_all(const std::vector<row>& rows) {
  for (const auto& [text, expected] : rows) {
    CAPTURE(text);
    CHECK(outcome(text, shapes::instances()) == expected);
  }
}

} // namespace

TEST_CASE("a value of the wrong type for its field is reported") {
  check_all({
      {"Service.Port == abc",
       R"(Failed to coerce value "abc" for selector "Service.Port": strconv.ParseInt: parsing "abc": invalid syntax)"},
      {"Service.EnableTagOverride == maybe",
       R"(Failed to coerce value "maybe" for selector "Service.EnableTagOverride": strconv.ParseBool: parsing "maybe": invalid syntax)"},
      {R"(Service.Port == "99999999999999999999")",
       R"(Failed to coerce value "99999999999999999999" for selector "Service.Port": strconv.ParseInt: parsing "99999999999999999999": value out of range)"},
  });
}

TEST_CASE("an unknown field or an unsupported operator is reported") {
  check_all({
      {"Foo == 1", R"(Selector "Foo" is not valid)"},
      {"Service.Foo.Bar == 1", R"(Selector "Service.Foo" is not valid)"},
      {"Service.Meta.a.b == 1", R"(Selector "Service.Meta.a.b" is not valid)"},
      {"Service.Tags.x == 1", R"(Selector "Service.Tags.x" is not valid)"},
      {"Service == web",
       R"(Invalid match operator "Equal" for selector "Service")"},
      {R"(Service.Tags matches "a")",
       R"(Invalid match operator "Matches" for selector "Service.Tags")"},
      {"Service.ID is not empty",
       R"(Invalid match operator "Is Not Empty" for selector "Service.ID")"},
      {R"("a" not in Service.Port)",
       R"(Invalid match operator "Not In" for selector "Service.Port")"},
  });
}

TEST_CASE("an invalid regular expression is reported") {
  check_all({
      {R"(Service.ID matches "(a")",
       R"(Failed to compile regular expression "(a": error parsing regexp: missing closing ): `(a`)"},
      {R"(Service.ID not matches "*")",
       R"(Failed to compile regular expression "*": error parsing regexp: missing argument to repetition operator: `*`)"},
      {R"(Service.ID matches "\\")",
       R"(Failed to compile regular expression "\\": error parsing regexp: trailing backslash at end of expression: ``)"},
  });
}

TEST_CASE("a syntax error reports its position") {
  check_all({
      {"Service.ID == web-1",
       R"(1:18 (17): no match found, expected: ".", "[", [ \t\r\n], [a-zA-Z0-9_] or EOF)"},
      {"Service.Port < 3",
       R"(1:14 (13): no match found, expected: "!=", "==", "contains", "in", "is", "matches", "not" or [ \t\r\n])"},
      {"Service.ID ==",
       R"(1:14 (13): no match found, expected: "-", "0", "\"", "`", [ \t\r\n], [1-9] or [a-zA-Z])"},
      {"Service.ID",
       R"(1:11 (10): no match found, expected: "!=", ".", "==", "[", [ \t\r\n] or [a-zA-Z0-9_])"},
      {"Service.ID == a and",
       R"(1:20 (19): no match found, expected: [ \t\r\n])"},
      {" ",
       R"(1:2 (1): no match found, expected: "(", "-", "0", "\"", "`", "not", [ \t\r\n], [1-9] or [a-zA-Z])"},
      {"(Service.ID == a",
       R"(1:17 (16): rule "grouping": Unmatched parentheses)"},
      {R"(Service.ID == "a)",
       R"(1:17 (16): rule "string": Unterminated string literal)"},
      {R"(Service.ID == "\q")", R"(1:15 (14): rule "string": invalid syntax)"},
      {"Service.Port == 12x",
       R"(1:19 (18): rule "number": Invalid number literal)"},
      {"Service.Meta[x] == 1", R"(1:14 (13): rule "index": Invalid index)"},
      {R"(Service.Meta["x" == 1)",
       R"(1:18 (17): rule "index": Unclosed index expression)"},
      {R"(a in "b")", R"(1:6 (5): rule "match": Invalid selector)"},
  });
}

TEST_CASE("a query's error has the prefix that clients match") {
  const auto parsed = parse_query<shapes::instance>("Foo == 1");
  REQUIRE_FALSE(parsed);
  CHECK(parsed.error().code == muster::errc::invalid_argument);
  CHECK(parsed.error().message
        == "Failed to create boolean expression evaluator: "
           "Selector \"Foo\" is not valid");
  CHECK(parse_query<shapes::instance>("")->matches_everything());
}

TEST_CASE("an expression above the limits is refused") {
  const std::string one = "Service.Port != 1";
  const auto joined = [&](std::size_t matches) {
    return one + repeated(" and " + one, matches - 1);
  };
  const auto nested = [&](std::size_t depth) {
    return repeated("(", depth) + one + repeated(")", depth);
  };
  const auto blanks = [&](std::size_t size) {
    return one + std::string(size - one.size(), ' ');
  };
  check_all({
      {joined(matches_max), "1111"},
      {joined(matches_max + 1), "More than 1000 comparisons"},
      {nested(depth_max), "1111"},
      {nested(depth_max + 1), "Nested more than 100 deep"},
      {repeated("not ", depth_max) + one, "1111"},
      {repeated("not ", depth_max + 1) + one, "Nested more than 100 deep"},
      {blanks(text_bytes_max), "1111"},
      {blanks(text_bytes_max + 1), "Longer than 65536 bytes"},
      {repeated("(", text_bytes_max), "Nested more than 100 deep"},
      {"Service.ID == \"\xff\"", "1:16 (15): invalid encoding"},
  });
}

TEST_CASE("regular expressions have a size, alone and together") {
  const auto refused = [](std::string_view text) {
    return outcome(text, shapes::instances()).find("expression too large")
           != std::string::npos;
  };
  const std::string usual = R"(Service.ID matches "(?i)^prod-[a-z0-9]+$")";
  CHECK_FALSE(refused(usual + repeated(" or " + usual, 40)));
  CHECK(refused(usual + repeated(" or " + usual, 900)));
  CHECK(refused(R"(Service.ID matches "(.{99}){9}")"));
}
