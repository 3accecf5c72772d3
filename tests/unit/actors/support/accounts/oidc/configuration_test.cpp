// The provider's settings: what is wrong with them, and what they come to.
#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "actors/support/accounts/oidc/configuration.hpp"
#include "tests/harness/support/oidc_provider.hpp"

using namespace muster;
using namespace muster::test;

namespace {

using names = std::vector<std::string>;

/// "" if nothing is wrong.
std::string fault_with(void (*change)(oidc_settings&)) {
  auto settings = oidc_test_settings();
  change(settings);
  const auto got = oidc::check(settings);
  if (got)
    return {};
  CHECK(got.error().code == errc::invalid_argument);
  const auto& text = got.error().message;
  CHECK_FALSE(text.contains("hush"));
  constexpr std::string_view front = "core.auth.plugin.oidc.";
  REQUIRE(text.starts_with(front));
  return text.substr(front.size(), text.find(':') - front.size());
}

} // namespace

TEST_CASE("oidc settings: each fault names its setting") {
  CHECK(fault_with([](auto&) {}).empty());
  CHECK(fault_with([](auto& s) { s.issuer = "login.test"; }) == "issuer-uri");
  CHECK(fault_with([](auto& s) { s.issuer = "https://login.test/?a=b"; })
        == "issuer-uri");
  CHECK(fault_with([](auto& s) { s.client_id = ""; }) == "client-id");
  CHECK(fault_with([](auto& s) { s.client_secret.text = ""; })
        == "client-secret");
  CHECK(fault_with([](auto& s) { s.name = "a_b"; }) == "name");
  CHECK(fault_with([](auto& s) { s.name = ""; }) == "name");
  CHECK(fault_with([](auto& s) { s.name = "other"; }) == "redirect-uri");
  CHECK(fault_with([](auto& s) { s.redirect_uri = ""; }) == "redirect-uri");
  CHECK(fault_with([](auto& s) { s.redirect_uri += "?x"; }) == "redirect-uri");
  CHECK(fault_with([](auto& s) { s.scope = "email openid2"; }) == "scope");
  CHECK(fault_with([](auto& s) { s.username_claim = ""; }) == "username-claim");
  CHECK(fault_with([](auto& s) { s.admin_role = "ops"; }) == "roles-claim");
  CHECK(fault_with([](auto& s) {
          s.roles_claim = "groups";
          s.role_mapping = "ops:dev;x";
        })
        == "role-mapping");
}

TEST_CASE("oidc settings: TLS is required unless local or explicitly waived") {
  const auto is_fine = [](const std::string& issuer, bool plaintext) {
    auto settings = oidc_test_settings();
    settings.issuer = issuer;
    settings.plaintext = plaintext;
    return oidc::check(settings).has_value();
  };
  CHECK(is_fine("http://127.0.0.1:8080/main", false));
  CHECK(is_fine("http://localhost", false));
  CHECK(is_fine("http://[::1]:8080", false));
  CHECK_FALSE(is_fine("http://login.test", false));
  CHECK_FALSE(is_fine("http://127.0.0.1.login.test", false));
  CHECK(is_fine("http://login.test", true));
}

TEST_CASE("oidc settings: provider roles map to local roles") {
  auto settings = oidc_test_settings();
  settings.roles_claim = "groups";
  settings.admin_role = "root";
  settings.role_mapping = " urn:team:a : dev ; b:dev;b:ops;";
  const auto got = checked(settings);
  CHECK(got.managed_roles() == names{"dev", "ops", "ROLE_ADMIN"});
  CHECK(got.roles_of({"urn:team:a"}) == names{"dev"});
  CHECK(got.roles_of({"b", "urn:team:a", "x"}) == names{"dev", "ops"});
  CHECK(got.roles_of({"root"}) == names{"ROLE_ADMIN"});
  CHECK(got.roles_of({"ROLE_ADMIN", "dev", ""}).empty());
}

TEST_CASE("oidc settings: where a login begins") {
  CHECK(checked(oidc_test_settings()).login_url()
        == "https://muster.test/nacos/v3/auth/oauth/login/corp");
}
