// Which addresses an overloaded node names.
#include <doctest/doctest.h>

#include <string>

#include "protocols/base/limits/busiest_callers.hpp"

using namespace muster;

TEST_CASE("busiest callers: loops stand out in a fleet of any size") {
  common::busiest_callers callers;
  for (int request = 0; request < 100'000; ++request) {
    const auto position = request % 10;
    callers.count(position < 2   ? "second"
                  : position < 7 ? "first"
                                 : std::to_string(request));
  }
  const auto named = callers.list();
  REQUIRE(named.size() == 2);
  CHECK(named[0].address == "first");
  CHECK(named[0].percent == 49);
  CHECK(named[1].address == "second");
  CHECK(named[1].percent == 19);
}

TEST_CASE("busiest callers: nobody is named without evidence") {
  common::busiest_callers callers;
  SUBCASE("the load is even") {
    for (int request = 0; request < 11'000; ++request)
      callers.count(std::to_string(request % 11));
  }
  SUBCASE("there were few requests") {
    for (int request = 0; request < 99; ++request)
      callers.count("alone");
  }
  CHECK(callers.list().empty());
}
