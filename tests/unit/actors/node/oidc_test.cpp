// What the settings of login by an OpenID Connect provider come to.
#include <doctest/doctest.h>

#include "actors/node/oidc.hpp"

using namespace muster;

TEST_CASE("oidc: enabling it requires a provider") {
  settings s;
  s.auth.enabled = true;
  auto parts = oidc_of(s);
  REQUIRE(parts);
  CHECK(parts->empty());
  s.auth.system_type = "oidc";
  parts = oidc_of(s);
  REQUIRE(!parts);
  CHECK(parts.error().message.contains("oidc.issuer-uri"));
  s.auth.enabled = false;
  parts = oidc_of(s);
  REQUIRE(parts); // nobody is asked
  CHECK(parts->empty());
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
    REQUIRE(parts->size() == 1);
    CHECK(parts->front().from.issuer.host == "login.test");
  }
}

TEST_CASE("oidc: named providers must be listed, complete and distinct") {
  settings s;
  s.auth.enabled = true;
  const auto count_or_error = [&s] {
    const auto parts = oidc_of(s);
    return parts ? std::to_string(parts->size()) : parts.error().message;
  };
  auto& corp = s.oauth.providers["corp"];
  corp.issuer = "https://login.test/.well-known/openid-configuration";
  corp.scope = "openid,profile";
  corp.client_id = "muster";
  corp.redirect_uri = "https://muster.test/nacos/v3/auth/oauth/callback/corp";
  CHECK(count_or_error() == "0");
  s.oauth.active = "Corp";
  CHECK(count_or_error().starts_with(
      "core.auth.oauth.providers.corp.client-secret: "));
  corp.client_secret.text = "hush";
  s.auth.system_type = "oidc";
  const auto made = oidc_of(s);
  REQUIRE(made);
  REQUIRE(made->size() == 1);
  CHECK(made->front().from.values.issuer == "https://login.test");
  CHECK(made->front().from.values.scope == "openid profile");
  CHECK(made->front().from.user_source() == "oidc:corp");
  s.oauth.active = "corp, other";
  CHECK(count_or_error().contains("no settings"));
  s.oauth.active = "corp, corp";
  CHECK(count_or_error().contains("two providers"));
  corp.enabled = false;
  CHECK(count_or_error() == "0");
}
