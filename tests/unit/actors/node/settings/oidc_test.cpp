// The settings of an OpenID Connect provider, as Nacos' files have them.
#include <doctest/doctest.h>

#include "tests/unit/actors/node/settings/load_helper.hpp"

using namespace muster;

TEST_CASE("settings of the OpenID Connect provider are read") {
  const auto loaded = test::load(
      {"--nacos.core.auth.plugin.oidc.issuer-uri=https://login.test",
       "--muster.core.auth.plugin.oidc.name=corp",
       "--nacos.core.auth.plugin.oidc.client-id=muster",
       "--nacos.core.auth.plugin.oidc.client-secret=hush",
       "--muster.core.auth.plugin.oidc.redirect-uri=https://muster.test/x",
       "--nacos.core.auth.plugin.oidc.scope=openid profile",
       "--nacos.core.auth.plugin.oidc.username-claim=email",
       "--nacos.core.auth.plugin.oidc.roles-claim=realm_access.roles",
       "--nacos.core.auth.plugin.oidc.admin-role=root",
       "--muster.core.auth.plugin.oidc.role-mapping=ops:dev",
       "--nacos.core.auth.plugin.oidc.auto-create-user=false",
       "--nacos.core.auth.plugin.oidc.jwks-cache-ttl-seconds=60",
       "--muster.core.auth.plugin.oidc.ca=file:/ca.pem",
       "--muster.core.auth.plugin.oidc.plaintext=true",
       // As it is done anyway.
       "--nacos.core.auth.plugin.oidc.strict-nonce-validation=true"});
  REQUIRE_MESSAGE(loaded, (loaded ? "" : loaded.error().message));
  const auto& oidc = loaded->values.oidc;
  CHECK(oidc.issuer == "https://login.test");
  CHECK(oidc.name == "corp");
  CHECK(oidc.client_id == "muster");
  CHECK(oidc.client_secret.text == "hush");
  CHECK(oidc.redirect_uri == "https://muster.test/x");
  CHECK(oidc.scope == "openid profile");
  CHECK(oidc.username_claim == "email");
  CHECK(oidc.roles_claim == "realm_access.roles");
  CHECK(oidc.admin_role == "root");
  CHECK(oidc.role_mapping == "ops:dev");
  CHECK(!oidc.create_users);
  CHECK(oidc.keys_kept == std::chrono::seconds(60));
  CHECK(oidc.ca == "/ca.pem");
  CHECK(oidc.plaintext);
  CHECK(loaded->warnings.empty());
}

TEST_CASE("OpenID Connect nonce validation cannot be disabled") {
  const auto loaded = test::load(
      {"--nacos.core.auth.plugin.oidc.strict-nonce-validation=false"});
  REQUIRE(loaded);
  REQUIRE(loaded->warnings.size() == 1);
  CHECK(loaded->warnings.front().contains("intentionally not supported"));
}

TEST_CASE("each named login provider has its own settings") {
  const auto loaded = test::load(
      {"--core.auth.oauth.active-providers=github,my-idp",
       "--batata.core.auth.oauth.providers.GitHub.providerType=github",
       "--batata.core.auth.oauth.providers.github.client_id=first",
       "--core.auth.oauth.providers.my-idp.client-id=second",
       "--core.auth.oauth.providers.my-idp.discoveryUrl=https://login.test"},
      {{"MUSTER_CORE_AUTH_OAUTH_PROVIDERS_GITHUB_CLIENT_SECRET", "hush"}});
  REQUIRE_MESSAGE(loaded, (loaded ? "" : loaded.error().message));
  CHECK(loaded->warnings.empty());
  const auto& providers = loaded->values.oauth.providers;
  REQUIRE(providers.size() == 2);
  CHECK(providers.at("github").type == "github");
  CHECK(providers.at("github").client_id == "first");
  CHECK(providers.at("github").client_secret.text == "hush");
  CHECK(providers.at("my-idp").client_id == "second");
  CHECK(providers.at("my-idp").issuer == "https://login.test");
  CHECK(loaded->given.contains(
      "muster.core.auth.oauth.providers.github.client-secret"));
}

TEST_CASE("a misspelled setting of an active provider stops the start") {
  const auto* mistake = "--core.auth.oauth.providers.hub.auto-create-users=no";
  CHECK(test::load({mistake}));
  const auto loaded =
      test::load({mistake, "--core.auth.oauth.active-providers=hub"});
  REQUIRE_FALSE(loaded);
  CHECK(loaded.error().message.contains("auto-create-users: unknown setting"));
}

TEST_CASE("a login provider that is not listed only causes a warning") {
  const auto loaded =
      test::load({"--batata.core.auth.oauth.providers.github.clientId=first"});
  REQUIRE(loaded);
  REQUIRE(loaded->warnings.size() == 1);
  CHECK(loaded->warnings.front().contains("active-providers"));
}
