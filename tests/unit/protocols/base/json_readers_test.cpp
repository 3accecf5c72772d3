// The lenient and the strict reader of Boost.JSON trees.
#include <doctest/doctest.h>

#include "protocols/base/fields/lenient_fields.hpp"
#include "protocols/base/fields/strict_field.hpp"

using namespace muster;

TEST_CASE("the lenient reader treats absent and mistyped fields as empty") {
  const auto tree = parse_or_null(R"({"a":{"b":7},"c":["x",1],"":"blank"})");
  CHECK(number_at(tree, {"a", "b"}) == 7);
  CHECK(number_at(tree, {"a", "b", "c"}, -1) == -1);
  CHECK(text_at(tree, {"a", "b"}).empty());
  CHECK(stringify(tree, {"a", "b"}) == "7");
  CHECK(string_at(tree, std::string_view()) == "blank");
  CHECK(strings_at(tree, "c").size() == 1);
  CHECK(items_at(tree).empty());
  CHECK(&value_at(tree.as_object(), "a") == &tree.at("a"));
  CHECK(parse_or_null("{} x").is_null());
}

TEST_CASE("the strict reader names the path of an invalid field") {
  const auto tree = parse_or_null(R"({"a":[{"b":7}]})");
  const auto item = strict_field(&tree)["a"].items().at(0);
  CHECK_THROWS_WITH_AS(item["b"].flag(), "a[0].b: expected true or false",
                       invalid_field);
}
