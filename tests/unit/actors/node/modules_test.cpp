// What the node learns from the list of modules, without starting them.
#include <doctest/doctest.h>

#include "actors/node/limits.hpp"

TEST_CASE("limit points come from the modules' routes and SDK messages") {
  const auto traffic = muster::traffic_control_of(muster::settings{});
  CHECK(traffic->has_point("HttpHealthCheck"));
  CHECK(traffic->has_point("RemoteNamingServiceQuery"));
  CHECK_FALSE(traffic->has_point("Unknown"));
}
