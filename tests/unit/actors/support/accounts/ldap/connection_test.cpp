// A server that goes away in the middle.
#include <doctest/doctest.h>

#include <future>

#include "actors/support/accounts/ldap/connection.hpp"
#include "tests/unit/actors/support/accounts/ldap/listener.hpp"

// libldap has a type of this name.
namespace muster::ldap {

TEST_CASE("after an error nothing is sent any more") {
  // libldap can reconnect by itself: that would be without TLS.
  test::listener server;
  ldap_settings values;
  values.password.text = "of the service";
  values.timeout = std::chrono::minutes(1);
  const auto from = check(values);
  REQUIRE(from);
  connection to(*from, {});
  REQUIRE(to.open({"127.0.0.1", server.port(), false}));
  const auto gone = std::async(std::launch::async, [&server] {
    server.wait_for_request();
    server.hang_up();
  });
  CHECK(!to.bind("cn=ann", "secret"));
  gone.wait();
  CHECK(!to.bind("cn=ann", "secret"));
  CHECK(!to.find("ann"));
  CHECK(!server.has_more());
}

} // namespace muster::ldap
