#include <doctest/doctest.h>

#include <bit>
#include <cmath>
#include <random>
#include <string>
#include <string_view>

#include "actors/core/model/ai/document.hpp"

namespace {

std::string rewritten(std::string_view json) {
  return muster::model::ai::stored_json(muster::model::ai::parse_value(json));
}

} // namespace

TEST_CASE("stored JSON has one fixed notation") {
  CHECK(rewritten("\xEF\xBB\xBF { \"b\" : [ true, false, null, {}, [] ],"
                  R"( "a": 1, "b\u0001": "\/\"\\\t\u00e9", "a": 2 })")
        == R"({"b":[true,false,null,{},[]],"a":2,"b\u0001":"/\"\\\t)"
           "\xC3\xA9\"}");
  CHECK(rewritten("[-9223372036854775808,18446744073709551615]")
        == "[-9223372036854775808,18446744073709551615]");
  CHECK(rewritten("[1.5,100.0,0.1,-0.0,1e21,5e-324,1.25e100,1e999]")
        == "[1.5E0,1E2,1E-1,-0E0,1E21,5E-324,1.25E100,null]");
  for (const auto* json : {"[1,]", "[,1]", "[1 2]", "[1}", R"({"a" 1})",
                           R"({1:1})", R"({"a":})", "[1]]"})
    CHECK(rewritten(json) == "null");
}

TEST_CASE("stored JSON keeps the exact value of every number") {
  namespace ai = muster::model::ai;
  std::mt19937_64 random(1);
  for (int i = 0; i < 2000; ++i) {
    const auto real = std::bit_cast<double>(random());
    if (std::isfinite(real))
      REQUIRE(ai::parse_value(ai::stored_json(ai::value(real))).as_double()
              == real);
  }
}

TEST_CASE("removing a member keeps the order of the others") {
  namespace ai = muster::model::ai;
  ai::object members{{"a", 1}, {"b", 2}, {"c", 3}};
  ai::copy_members(members, {}, {"a"});
  CHECK(ai::stored_json(members) == R"({"b":2,"c":3})");
}
