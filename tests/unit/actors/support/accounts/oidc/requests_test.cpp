// What is sent to a provider, and what it says of itself.
#include <doctest/doctest.h>

#include <string>

#include "actors/support/accounts/oidc/requests.hpp"
#include "tests/harness/support/oidc_provider.hpp"

using namespace muster;
using namespace muster::test;
namespace json = boost::json;

namespace {

std::string header_of(const oidc::http_request& in, std::string_view name) {
  for (const auto& [key, value] : in.headers)
    if (key == name)
      return value;
  return "(absent)";
}

/// A login with the example of RFC 7636, appendix B.
oidc::pending_login example() {
  return {.begun = {},
          .state = "S",
          .nonce = "N",
          .verifier = "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk"};
}

result<oidc::provider_metadata> read(const json::object& metadata,
                                     const std::string& issuer = {}) {
  auto settings = oidc_test_settings();
  if (!issuer.empty())
    settings.issuer = issuer;
  return oidc::read_metadata(serialize(metadata), checked(settings));
}

} // namespace

TEST_CASE("oidc: the discovery URL") {
  const auto target = [](const std::string& issuer) {
    auto settings = oidc_test_settings();
    settings.issuer = issuer;
    return oidc::discovery_url(checked(settings)).target();
  };
  CHECK(target("https://a.test") == "/.well-known/openid-configuration");
  CHECK(target("https://a.test/b/") == "/b/.well-known/openid-configuration");
}

TEST_CASE("oidc: the redirect has all parameters except the verifier") {
  const oidc_provider at;
  const auto url = oidc::authorization_url(
      checked(oidc_test_settings()), read(at.metadata).value(), example());
  CHECK(url.starts_with("https://login.test/auth?"));
  CHECK(fields_of(url)
        == std::map<std::string, std::string>{
            {"response_type", "code"},
            {"client_id", "muster"},
            {"redirect_uri",
             "https://muster.test/nacos/v3/auth/oauth/callback/corp"},
            {"scope", "openid"},
            {"state", "S"},
            {"nonce", "N"},
            {"code_challenge", "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM"},
            {"code_challenge_method", "S256"}});
}

TEST_CASE("oidc: the code exchange sends the client secret in either way") {
  oidc_provider at;
  auto settings = oidc_test_settings();
  settings.client_id = "a b";
  settings.client_secret.text = "c:d";
  const auto from = checked(settings);
  const auto by_header =
      oidc::token_request(from, read(at.metadata).value(), example(), "C&");
  CHECK(by_header.method == "POST");
  CHECK(by_header.to.path == "/token");
  // a%20b:c%3Ad
  CHECK(header_of(by_header, "Authorization") == "Basic YSUyMGI6YyUzQWQ=");
  auto form = fields_of(by_header.body);
  CHECK(form["code"] == "C&");
  CHECK(form["code_verifier"] == example().verifier);
  CHECK(form["redirect_uri"] == settings.redirect_uri);
  CHECK_FALSE(form.contains("client_secret"));

  at.metadata["token_endpoint_auth_methods_supported"] =
      json::array{"client_secret_post"};
  const auto by_form =
      oidc::token_request(from, read(at.metadata).value(), example(), "C");
  CHECK(header_of(by_form, "Authorization") == "(absent)");
  form = fields_of(by_form.body);
  CHECK(form["client_id"] == "a b");
  CHECK(form["client_secret"] == "c:d");
}

TEST_CASE("oidc: discovery requires a matching issuer and TLS") {
  const oidc_provider at;
  CHECK(read(at.metadata));
  const auto fault = [&](std::string_view name, const json::value& value) {
    auto changed = at.metadata;
    changed[name] = value;
    const auto got = read(changed);
    return got ? std::string{} : got.error().message;
  };
  CHECK(fault("issuer", "https://login.test/other").contains("issuer-uri"));
  CHECK(fault("issuer", "https://login.test/main/").contains("issuer-uri"));
  CHECK(fault("token_endpoint", "http://login.test/token")
            .contains("`token_endpoint`"));
  // Also not on this machine, where other things may listen.
  CHECK(fault("jwks_uri", "http://127.0.0.1/").contains("`jwks_uri`"));
  CHECK(fault("jwks_uri", nullptr).contains("`jwks_uri`"));
  CHECK(fault("authorization_endpoint", "javascript:x")
            .contains("`authorization_endpoint`"));
  CHECK(fault("token_endpoint_auth_methods_supported", {"private_key_jwt"})
            .contains("client_secret_basic"));
  CHECK_FALSE(oidc::read_metadata("[]", checked(oidc_test_settings())));
  CHECK_FALSE(oidc::read_metadata("{", checked(oidc_test_settings())));
}

TEST_CASE("oidc: a provider without TLS leads to nothing on other hosts") {
  oidc_provider at;
  const std::string issuer = "http://127.0.0.1:8080";
  at.metadata = {{"issuer", issuer},
                 {"authorization_endpoint", issuer + "/auth"},
                 {"token_endpoint", issuer + "/token"},
                 {"jwks_uri", issuer + "/jwks"}};
  CHECK(read(at.metadata, issuer));
  at.metadata["token_endpoint"] = "http://login.test/token";
  CHECK_FALSE(read(at.metadata, issuer));
}

TEST_CASE("oidc: token endpoint responses") {
  const auto told = [](unsigned status, std::string body) {
    return oidc::read_token_response({status, std::move(body)});
  };
  CHECK(told(200, R"({"id_token":"a.b.c"})").value() == "a.b.c");
  const auto refused = told(400, R"({"error":"invalid_grant"})");
  CHECK(refused.error().code == errc::unauthenticated);
  CHECK(refused.error().message.ends_with("400 invalid_grant"));
  CHECK(told(400, R"({"error":"a\nfaked line"})")
            .error()
            .message.ends_with("with a malformed error code"));
  for (const auto& [status, body] : {std::pair{200U, "{}"},
                                     {200U, "<html>"},
                                     {200U, R"({"id_token":1})"},
                                     {502U, "Bad Gateway"},
                                     {500U, "{}"},
                                     {302U, ""}})
    CHECK(told(status, body).error().code == errc::unavailable);
}
