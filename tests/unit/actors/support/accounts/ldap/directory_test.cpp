// Logins without a directory. Those with one: tests/system/ldap.
#include <doctest/doctest.h>

#include "actors/support/accounts/ldap/directory.hpp"
#include "tests/unit/actors/support/accounts/ldap/listener.hpp"

using namespace muster;
using namespace std::string_literals;

namespace {

ldap::configuration at(const std::string& urls, milliseconds timeout) {
  ldap_settings values;
  values.urls = urls;
  values.password.text = "of the service";
  values.timeout = timeout;
  auto out = ldap::check(values);
  REQUIRE(out);
  return *out;
}

} // namespace

TEST_CASE("invalid credentials are refused without contacting the directory") {
  // It would answer `unavailable` otherwise.
  const test::listener silent;
  ldap::directory asked(at("ldap://" + silent.address(), milliseconds(1)));
  const std::string long_text(1025, 'x');
  const std::pair<std::string, std::string> rows[] = {
      {"ann", ""},          {"", "secret"},        {" \t", "secret"},
      {"ann", "\0secret"s}, {long_text, "secret"}, {"ann", long_text}};
  for (const auto& [name, password] : rows) {
    const auto answer = asked.log_in(name, password);
    REQUIRE(!answer);
    CHECK(answer.error().code == errc::unauthenticated);
  }
}

TEST_CASE("a directory that accepts the connection but never responds") {
  const test::listener silent;
  for (const std::string scheme : {"ldap://", "ldaps://"}) {
    CAPTURE(scheme);
    ldap::directory asked(at(scheme + silent.address(), milliseconds(50)));
    const auto answer = asked.log_in("ann", "secret");
    REQUIRE(!answer);
    CHECK(answer.error()
          == error{errc::unavailable,
                   "no LDAP server is available: " + scheme + silent.address()
                       + ": timed out waiting for a response"});
  }
}

TEST_CASE("no directory there") {
  std::string closed;
  {
    const test::listener gone;
    closed = gone.address();
  }
  ldap::directory asked(
      at("ldap://" + closed + " ldap://" + closed, milliseconds(60'000)));
  const auto answer = asked.log_in("ann", "secret");
  REQUIRE(!answer);
  CHECK(answer.error().code == errc::unavailable);
  CHECK(answer.error().message
        == "no LDAP server is available: ldap://" + closed
               + ": Connection refused; ldap://" + closed
               + ": Connection refused");
}
