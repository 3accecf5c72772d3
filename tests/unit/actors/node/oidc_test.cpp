// What the settings of login by an OpenID Connect provider come to.
#include <doctest/doctest.h>

#include "actors/node/oidc.hpp"

using namespace muster;

TEST_CASE("oidc: enabling it requires a provider") {
  settings s;
  s.auth.enabled = true;
  auto parts = oidc_of(s);
  REQUIRE(parts);
  CHECK(!*parts);
  s.auth.system_type = "oidc";
  parts = oidc_of(s);
  REQUIRE(!parts);
  CHECK(parts.error().message.contains("oidc.issuer-uri"));
  s.auth.enabled = false;
  parts = oidc_of(s);
  REQUIRE(parts); // nobody is asked
  CHECK(!*parts);
}

TEST_CASE("oidc: a provider works with every authentication type") {
  settings s;
  s.auth.enabled = true;
  s.oidc.issuer = "https://login.test";
  s.oidc.client_id = "muster";
  s.oidc.client_secret.text = "hush";
  s.oidc.redirect_uri = "https://muster.test/nacos/v3/auth/oauth/callback/oidc";
  for (const char* type : {"nacos", "ldap", "oidc"}) {
    s.auth.system_type = type;
    const auto parts = oidc_of(s);
    REQUIRE(parts);
    REQUIRE(*parts);
    CHECK((*parts)->from.issuer.host == "login.test");
  }
}
