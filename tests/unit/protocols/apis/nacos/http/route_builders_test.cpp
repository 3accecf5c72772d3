// The shared parts of the admin and console routes.
#include <doctest/doctest.h>

#include "protocols/apis/nacos/http/answers.hpp"
#include "protocols/apis/nacos/http/route_builders.hpp"

namespace muster::nacos {

TEST_CASE("route builders: only v1 and v2 have a compatibility switch") {
  const auto legacy = on_put("/v2/ns/health", ns_open.write, nullptr);
  CHECK((legacy.switched_by == common::compat_switch::admin));
  CHECK((legacy_console(legacy).switched_by == common::compat_switch::console));
  const auto current = on_get("/v3/admin/ns/service", ns_admin.read, nullptr);
  CHECK((current.switched_by == common::compat_switch::none));
}

TEST_CASE("api_error: an error converts to the status that Nacos uses") {
  const or_error<int> converted = fail(errc::unavailable, "no leader");
  REQUIRE(!converted.has_value());
  CHECK(converted.error().status == 503);
  CHECK(converted.error().text == "no leader");
}

} // namespace muster::nacos
