// Who logged in, by what the provider signed.
#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "actors/support/accounts/oidc/id_token.hpp"
#include "tests/harness/support/oidc_provider.hpp"

using namespace muster;
using namespace muster::test;
using namespace std::chrono_literals;
using oidc::algorithm;
namespace json = boost::json;

namespace {

const wall_time now{std::chrono::hours{500'000}};
constexpr std::int64_t now_s = 500'000LL * 3600;

const oidc::pending_login log_in{
    .begun = std::chrono::floor<std::chrono::seconds>(now) - 20s,
    .state = "S",
    .nonce = "N",
    .verifier = "V"};

json::object good_claims() {
  return {{"iss", "https://login.test/main"},
          {"aud", "muster"},
          {"sub", "ann"},
          {"iat", now_s - 1},
          {"exp", now_s + 300},
          {"nonce", "N"}};
}

oidc::key_set keys_of(const json::array& all) {
  auto out = oidc::key_set::read(serialize(json::object{{"keys", all}}));
  REQUIRE(out);
  return std::move(*out);
}

const oidc_key& usual_key() {
  static const oidc_key one(algorithm::es256);
  return one;
}

/// "" if the token counts, else the code and what is at fault.
std::string fault(const std::string& token,
                  const json::array& keys = {usual_key().jwk()}) {
  const auto got = oidc::check_id_token(
      token, keys_of(keys), checked(oidc_test_settings()), log_in, now);
  return got ? std::string{}
             : std::string(to_string(got.error().code)) + ' '
                   + got.error().message;
}

std::string fault_with(std::string_view claim, const json::value& value) {
  auto claims = good_claims();
  claims[claim] = value;
  return fault(usual_key().token(claims));
}

} // namespace

TEST_CASE("ID token: signed in each of the three ways") {
  for (const auto how :
       {algorithm::rs256, algorithm::es256, algorithm::eddsa}) {
    const oidc_key key(how);
    const oidc_key other(how);
    const auto token = key.token(good_claims());
    CHECK(fault(token, {key.jwk()}).empty());
    CHECK(fault(token, {other.jwk()}).contains("invalid signature"));
    auto changed = token;
    changed[changed.find('.') + 5] ^= 1;
    CHECK_FALSE(fault(changed, {key.jwk()}).empty());
    changed = token;
    changed[changed.rfind('.') + 20] ^= 1;
    CHECK_FALSE(fault(changed, {key.jwk()}).empty());
  }
}

TEST_CASE("ID token: it cannot choose how it is signed") {
  const auto& key = usual_key();
  const auto with = [&](const json::object& head) {
    return fault(key.token(good_claims(), head));
  };
  CHECK(with(key.head()).empty());
  CHECK(with({{"alg", "none"}, {"kid", "one"}})
            .contains("unsupported signature algorithm"));
  CHECK(with({{"alg", "HS256"}, {"kid", "one"}})
            .contains("unsupported signature algorithm"));
  CHECK(with({{"kid", "one"}}).contains("unsupported signature algorithm"));
  // There is no key of that kind with this name.
  CHECK(with({{"alg", "RS256"}, {"kid", "one"}}).starts_with("not_found"));
  CHECK(with({{"alg", "ES256"}, {"kid", "one"}, {"crit", {"x"}}})
            .contains("is malformed"));
  const auto token = key.token(good_claims());
  CHECK_FALSE(fault(token.substr(0, token.rfind('.') + 1)).empty());
  CHECK_FALSE(fault(token + ".a.b").empty());
  CHECK_FALSE(fault("").empty());
  CHECK_FALSE(fault("..").empty());
}

TEST_CASE("ID token: key selection") {
  const oidc_key old(algorithm::es256, "old");
  const oidc_key fresh(algorithm::es256, "new");
  const auto token = fresh.token(good_claims());
  CHECK(fault(token, {old.jwk(), fresh.jwk()}).empty());
  CHECK(fault(token, {old.jwk()}).starts_with("not_found"));
  // Without a name only one can be meant.
  const auto nameless = fresh.token(good_claims(), {{"alg", "ES256"}});
  CHECK(
      fault(nameless, {fresh.jwk(), oidc_key(algorithm::eddsa).jwk()}).empty());
  CHECK(fault(nameless, {fresh.jwk(), old.jwk()}).starts_with("not_found"));
}

TEST_CASE("ID token: non-signing keys are ignored") {
  const oidc_key key(algorithm::rs256);
  const auto token = key.token(good_claims());
  const auto with = [&](std::string_view name, const json::value& value) {
    auto changed = key.jwk();
    changed[name] = value;
    return fault(token, {"x", changed});
  };
  CHECK(with("alg", "RS256").empty());
  for (const auto& [name, value] : {std::pair{"use", "enc"},
                                    {"alg", "PS256"},
                                    {"alg", "HS256"},
                                    {"kty", "oct"},
                                    {"kty", "EC"},
                                    {"n", "AQAB"},
                                    {"n", "!"},
                                    {"e", "AQ"},
                                    {"e", ""}})
    CHECK_MESSAGE(with(name, value).starts_with("not_found"), name, value);
  const oidc_key weak(algorithm::rs256, "one", 1024);
  CHECK(
      fault(weak.token(good_claims()), {weak.jwk()}).starts_with("not_found"));
  // A point that is not on the curve.
  auto off = usual_key().jwk();
  off["x"] = base64url(std::string(32, 'x'));
  CHECK_FALSE(fault(usual_key().token(good_claims()), {off}).empty());
  CHECK_FALSE(oidc::key_set::read("{}"));
  CHECK_FALSE(oidc::key_set::read(R"({"keys":{}})"));
}

TEST_CASE("ID token: for this server, from this provider, for this login") {
  CHECK(fault_with("iss", "https://login.test/other").contains("(iss)"));
  CHECK(fault_with("iss", nullptr).contains("(iss)"));
  CHECK(fault_with("aud", "other").contains("(aud)"));
  CHECK(fault_with("aud", nullptr).contains("(aud)"));
  CHECK(fault_with("aud", {"muster"}).empty());
  CHECK(fault_with("aud", {"muster", "other"}).contains("(azp)"));
  CHECK(fault_with("azp", "other").contains("(azp)"));
  CHECK(fault_with("azp", "muster").empty());
  CHECK(fault_with("nonce", "M").contains("(nonce)"));
  CHECK(fault_with("nonce", nullptr).contains("(nonce)"));
  auto both = good_claims();
  both["aud"] = {"muster", "other"};
  both["azp"] = "muster";
  CHECK(fault(usual_key().token(both)).empty());
}

TEST_CASE("ID token: must be issued during this login and not expired") {
  CHECK(fault_with("exp", now_s - 59).empty());
  CHECK(fault_with("exp", now_s - 60).contains("(exp)"));
  CHECK(fault_with("exp", double(now_s) + 0.5).empty());
  CHECK(fault_with("iat", now_s + 60).empty());
  CHECK(fault_with("iat", now_s + 61).contains("(iat)"));
  CHECK(fault_with("iat", now_s - 300).empty()); // as Entra ID sets it
  CHECK(fault_with("iat", now_s - 620).empty());
  CHECK(fault_with("iat", now_s - 621).contains("(iat)"));
  for (const char* name : {"exp", "iat"})
    for (const json::value& value : {json::value("x"), json::value(nullptr),
                                     json::value(-1), json::value(1e300)})
      CHECK(fault_with(name, value).contains("(exp, iat)"));
}

TEST_CASE("ID token: claims within claims") {
  const auto all = json::parse(R"({"a":{"b":{"c":1},"b.c":2},"a.b":{"d":3},
                                   "https://x.test/roles":4,"t":"x"})")
                       .as_object();
  const auto at = [&](std::string_view path) {
    const auto* found = oidc::find_claim(all, path);
    return found ? serialize(*found) : "(absent)";
  };
  CHECK(at("t") == "\"x\"");
  CHECK(at("a.b.d") == "3");
  CHECK(at("a.b.c") == "2");
  CHECK(at("https://x.test/roles") == "4");
  for (const char* path : {"", ".", "a.", ".a", "a.x", "t.x", "a.b.c.d"})
    CHECK_MESSAGE(at(path) == "(absent)", path);
}

TEST_CASE("ID token: user name and roles") {
  auto settings = oidc_test_settings();
  settings.username_claim = "preferred_username";
  settings.roles_claim = "realm_access.roles";
  settings.admin_role = "root";
  const auto from = checked(settings);
  const auto who = [&](const char* claims) {
    return oidc::identity_of(json::parse(claims).as_object(), from);
  };
  const auto ann = who(R"({"preferred_username":"ann",
                           "realm_access":{"roles":["x",1,"root"]}})");
  REQUIRE(ann);
  CHECK(ann->name == "oauth_corp_ann");
  CHECK(ann->roles == std::vector<std::string>{"ROLE_ADMIN"});
  CHECK(who(R"({"preferred_username":"ann","realm_access":{"roles":"root"}})")
            ->roles.size()
        == 1);
  CHECK(who(R"({"preferred_username":"ann","realm_access":"root"})")
            ->roles.empty());
  for (const char* claims :
       {"{}", R"({"sub":"ann"})", R"({"preferred_username":""})",
        R"({"preferred_username":1})", R"({"preferred_username":"a\nb"})"})
    CHECK(who(claims).error().code == errc::unauthenticated);
}
