// GitHub's settings, and the limits of a login there.
#include <doctest/doctest.h>

#include <chrono>
#include <string>

#include "actors/support/accounts/oidc/github.hpp"

using namespace muster;

namespace {

oidc_settings github_test_settings() {
  oidc_settings out;
  out.type = "github";
  out.name = "github";
  out.client_id = "muster";
  out.client_secret.text = "hush";
  out.redirect_uri = "https://muster.test/v3/auth/oauth/callback/github";
  out.allowed_organizations = "Acme";
  return out;
}

/// Returns the name of the invalid setting, or "".
std::string invalid_github_setting(void (*change)(oidc_settings&)) {
  auto values = github_test_settings();
  change(values);
  const auto outcome = oidc::check(values, "");
  if (outcome)
    return {};
  const auto& text = outcome.error().message;
  return text.substr(0, text.find(':'));
}

struct github_test_clock final : muster::clock {
  wall_time wall() const override { return {}; }
  steady_time steady() const override { return now; }
  steady_time now = {};
};

/// A login that is about to read the first page of organizations.
struct github_fixture {
  github_fixture() {
    respond(R"({"access_token":"token","scope":"read:org"})");
    respond(R"({"id":5000000000,"login":"ann"})");
  }
  void respond(const std::string& body, const std::string& link = "") {
    oidc::provider_response response{.status = 200, .body = body};
    response.headers.emplace_back("link", link);
    login.receive(response);
  }
  errc failure() const {
    const auto& outcome = login.outcome();
    return outcome && !outcome->has_value() ? outcome->error().code : errc::ok;
  }

  oidc::configuration configured = oidc::check(github_test_settings()).value();
  github_test_clock test_clock;
  oidc::github_login login{configured, test_clock, oidc::http_request{}};
};

} // namespace

TEST_CASE("github settings: each fault names its setting") {
  const auto invalid = invalid_github_setting;
  CHECK(invalid([](oidc_settings&) {}).empty());
  CHECK(invalid([](oidc_settings& s) { s.allowed_organizations = " , "; })
        == "allowed-organizations");
  CHECK(invalid([](oidc_settings& s) { s.allowed_organizations = "*"; })
        == "allowed-organizations");
  CHECK(invalid([](oidc_settings& s) { s.allowed_teams = "shop"; })
        == "allowed-teams");
  CHECK(invalid([](oidc_settings& s) { s.admin_role = "acme/Shop Team"; })
        == "admin-role");
  CHECK(invalid([](oidc_settings& s) { s.admin_role = "platform"; })
        == "admin-role");
  CHECK(invalid([](oidc_settings& s) { s.admin_role = "ACME/ops"; }).empty());
  CHECK(invalid([](oidc_settings& s) { s.type = "oidc"; }) == "provider-type");
  CHECK(invalid([](oidc_settings& s) { s.issuer = "https://git.test"; })
        == "issuer-uri");
  CHECK(invalid([](oidc_settings& s) {
          s.authorize_endpoint = "https://git.test/login/oauth/authorize";
        })
        == "token-endpoint");
}

TEST_CASE("github login: the user is the numeric ID at one server") {
  github_fixture f;
  CHECK(f.configured.user_source() == "github:api.github.com");
  CHECK(f.login.request().to.target() == "/user/orgs?per_page=100");
  f.respond(R"([{"login":"ACME"}])");
  CHECK_FALSE(f.login.outcome().has_value());
  f.respond("[]");
  REQUIRE(f.login.outcome().has_value());
  CHECK(f.login.outcome()->value().name == "oauth_github_5000000000");
}

TEST_CASE("github login: links stay on the API's server") {
  for (const char* link : {R"(<https://evil.api.github.com/x>; rel="next")",
                           R"(<https://api.github.com:8443/x>; rel="next")",
                           R"(<http://api.github.com:443/x>; rel=next)",
                           R"(https://api.github.com/x; rel="next")"}) {
    github_fixture f;
    f.respond("[]", link);
    CHECK(f.failure() == errc::unavailable);
  }
}

TEST_CASE("github login: the number of pages is limited") {
  github_fixture f;
  for (int page = 0; page < 20; ++page) {
    REQUIRE_FALSE(f.login.outcome().has_value());
    f.respond(R"([{"login":"acme"}])",
              R"(<https://api.github.com/user/orgs?page=2>; rel="next")");
  }
  CHECK(f.failure() == errc::unauthenticated);
}

TEST_CASE("github login: the total time is limited") {
  github_fixture f;
  f.test_clock.now += std::chrono::seconds(30);
  f.respond(R"([{"login":"acme"}])");
  CHECK(f.failure() == errc::deadline_exceeded);
}
