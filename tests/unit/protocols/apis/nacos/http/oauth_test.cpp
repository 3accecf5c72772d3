// Login by an OpenID Connect provider, as a browser goes through it.
#include <doctest/doctest.h>

#include <memory>
#include <string>

#include "protocols/apis/nacos/http/oauth.hpp"
#include "tests/harness/support/oidc_provider.hpp"
#include "tests/unit/protocols/apis/nacos/http/memory_node.hpp"

using namespace muster;
using namespace muster::test;
using http::method;

namespace {

const std::string login_path = "/v3/auth/oauth/login/corp";
const std::string callback_path = "/v3/auth/oauth/callback/corp";

boost::asio::awaitable<result<oidc::provider_response>>
response_of(oidc_provider& provider, const oidc::http_request& what) {
  co_return provider(what);
}

/// What a node has, beside the cluster's accounts.
struct one_node {
  one_node(memory_node& of, oidc_provider& provider,
           const oidc_settings& settings) {
    common::authenticator_settings quick;
    quick.checker_limits.cost = quick_cost;
    auto parts = std::make_shared<nacos::oauth_dependencies>();
    parts->authn = std::make_shared<common::authenticator>(quick, of);
    const auto send = [&provider](const oidc::http_request& what,
                                  const std::stop_token&) {
      return response_of(provider, what);
    };
    oidc = std::make_shared<common::oidc_log_in>(checked(settings), send,
                                                 *parts->authn, of.time());
    authn = parts->authn;
    parts->oidc.push_back(oidc);
    run = std::make_unique<caller>(of);
    run->parts = std::move(parts);
  }
  ~one_node() { oidc->stop(); }

  std::unique_ptr<caller> run;
  std::shared_ptr<common::authenticator> authn;
  std::shared_ptr<common::oidc_log_in> oidc;
};

struct fixture {
  explicit fixture(const oidc_settings& with = oidc_test_settings())
      : first(node, provider, with), second(node, provider, with) {}

  /// Somebody logs in at the provider, and is about to come back.
  struct visitor {
    std::string query;
    std::string cookie;
  };
  visitor visit() {
    const auto sent = (*first.run)({method::get, login_path});
    REQUIRE(sent.status == 302);
    const auto cookie = header_of(sent, "Set-Cookie");
    const auto back = provider.visit(header_of(sent, "Location"));
    return {"?code=" + back.code + "&state=" + back.state,
            cookie.substr(0, cookie.find(';'))};
  }
  http::response come_back(const visitor& who) {
    return (*second.run)({method::get,
                          callback_path + who.query,
                          {},
                          {{"Cookie", "a=b; " + who.cookie}}});
  }

  /// What an administrator of the cluster's own asks.
  unsigned ask_as_admin(const std::string& path, const std::string& form) {
    auto parts = std::make_shared<nacos::http_parts>();
    parts->authn = first.authn;
    caller administrator(node);
    administrator.parts = parts;
    return administrator({method::post, path, form}).status;
  }

  memory_node node;
  oidc_provider provider;
  one_node first, second;
};

std::string refusal(std::string_view status, std::string_view why) {
  return R"({"code":)" + std::string(status) + R"(,"message":")"
         + std::string(why) + R"(","data":null})";
}
const std::string not_logged_in =
    refusal("403", "login failed; start the login again");

} // namespace

TEST_CASE("oauth: which providers there are") {
  fixture f;
  CHECK(body_of((*f.first.run)({method::get, "/v3/auth/oauth/providers"}))
        == R"({"enabled":true,"providers":[{"name":"corp","loginUrl":)"
           R"("https://muster.test/nacos/v3/auth/oauth/login/corp"}]})");
  caller without(f.node);
  CHECK(body_of(without({method::get, "/v3/auth/oauth/providers"}))
        == R"({"enabled":false,"providers":[]})");
  for (const auto& path : {login_path, callback_path}) {
    const auto answer = without({method::get, path});
    CHECK(answer.status == 400);
    CHECK(body_of(answer) == refusal("400", "unknown login provider"));
    CHECK((*f.first.run)({method::get, path + "x"}).status == 400);
  }
}

TEST_CASE("oauth: begun at one node, ended at another") {
  auto settings = oidc_test_settings();
  settings.roles_claim = "groups";
  settings.admin_role = "root";
  fixture f(settings);
  REQUIRE(f.ask_as_admin("/v3/auth/user/admin", "password=Secret-1") == 200);
  const auto sent = (*f.first.run)({method::get, login_path});
  const auto cookie = header_of(sent, "Set-Cookie");
  CHECK(cookie.ends_with("; Path=/nacos/v3/auth/oauth/callback/corp; "
                         "Max-Age=600; HttpOnly; SameSite=Lax; Secure"));
  const auto back = f.come_back(f.visit());
  REQUIRE_MESSAGE(back.status == 200, body_of(back));
  const auto said = boost::json::parse(body_of(back)).as_object();
  CHECK(said.at("username") == "oauth_corp_ann");
  CHECK(said.at("provider") == "corp");
  CHECK(said.at("globalAdmin") == false);
  CHECK(said.at("tokenTtl") == 18'000);
  const std::string token(said.at("accessToken").as_string());
  CHECK(header_of(back, "Authorization") == "Bearer " + token);
  CHECK(header_of(back, "Set-Cookie").contains("; Max-Age=0;"));
  const auto known = f.first.authn->recognise({.token = token});
  REQUIRE(known);
  REQUIRE(*known);
  CHECK((*known)->who->name == "oauth_corp_ann");

  // Roles are as the provider says at the last login.
  for (const bool is_admin : {true, false}) {
    f.provider.claims["groups"] =
        boost::json::array{is_admin ? "root" : "others"};
    const auto now = f.come_back(f.visit());
    CHECK(boost::json::parse(body_of(now)).at("globalAdmin") == is_admin);
  }
}

TEST_CASE("oauth: only the browser that began a login ends it, and once") {
  fixture f;
  const auto mine = f.visit();
  const auto other = f.visit();
  for (const auto& who :
       {fixture::visitor{mine.query, other.cookie},
        {mine.query, "muster_oidc_corp=x"},
        {mine.query, ""},
        {"?code=code-1&state=x", mine.cookie},
        {"?error=access_denied" + mine.query.substr(mine.query.find('&')),
         mine.cookie},
        {"", mine.cookie}}) {
    const auto answer = f.come_back(who);
    CHECK(answer.status == 403);
    CHECK(body_of(answer) == not_logged_in);
  }
  CHECK(f.node.account_snapshot()->users().size() == 0);
  CHECK(f.come_back(mine).status == 200);
  CHECK(f.come_back(mine).status == 403);
}

TEST_CASE("oauth: a token for another login is rejected") {
  fixture f;
  f.provider.claims["nonce"] = "another";
  CHECK(body_of(f.come_back(f.visit())) == not_logged_in);
}

TEST_CASE("oauth: a login cannot take over a local user") {
  fixture f;
  CHECK(f.ask_as_admin("/v3/auth/user",
                       "username=oauth_corp_ann&password=Secret-1")
        == 200);
  CHECK(f.come_back(f.visit()).status == 403);
}

TEST_CASE("oauth: only existing users log in if user creation is off") {
  auto settings = oidc_test_settings();
  settings.create_users = false;
  fixture f(settings);
  CHECK(f.come_back(f.visit()).status == 403);
}

TEST_CASE("oauth: a provider outage is not treated as the user's error") {
  fixture f;
  const auto mine = f.visit();
  f.provider.is_down = true;
  CHECK(f.come_back(mine).status == 503);
  fixture unprepared;
  unprepared.provider.is_down = true;
  const auto answer = (*unprepared.first.run)({method::get, login_path});
  CHECK(answer.status == 503);
  CHECK(body_of(answer)
        == refusal("503", "the OpenID Connect provider is unreachable"));
}
