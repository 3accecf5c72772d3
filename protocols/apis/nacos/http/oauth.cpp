#include "protocols/apis/nacos/http/oauth.hpp"

#include <string>
#include <utility>

#include "protocols/apis/nacos/http/answers.hpp"
#include "protocols/apis/nacos/http/route_builders.hpp"
#include "protocols/apis/nacos/http/routes.hpp"
#include "protocols/base/http/cookies.hpp"
#include "protocols/base/text/json_out.hpp"

namespace muster::nacos {

namespace {
namespace oauth_api {

using boost::asio::awaitable;
using common::context;
using common::oidc_log_in;
using http::response;

/// The prefix of the sealed cookie if the console started the login. It only
/// selects between two ways of giving the same browser its token.
constexpr std::string_view console_mark = "console~";

const oauth_dependencies& oauth_of(const context& c) noexcept {
  static const oauth_dependencies none;
  return c.parts ? c.dependencies<oauth_dependencies>() : none;
}

response refuse_log_in(unsigned status, std::string_view why) {
  auto answer =
      json_reply(envelope_body(static_cast<wire_code>(status), why, "null"));
  answer.status = status;
  return answer;
}

response failed(const error& why) {
  return refuse_log_in(why.code == errc::permission_denied ? 403 : 503,
                       why.message);
}

/// Returns the provider that the path names, or null if it does not exist.
oidc_log_in* asked_for(const context& c) {
  for (const auto& oidc : oauth_of(c).oidc)
    if (c.request.path_value("provider") == oidc->settings().values.name)
      return oidc.get();
  return nullptr;
}

response no_such_provider() {
  return refuse_log_in(400, "unknown login provider");
}

awaitable<response> oauth_providers(context& c) {
  const auto& providers = oauth_of(c).oidc;
  std::string body;
  common::json_out out(body);
  out.object().member("enabled", !providers.empty()).key("providers").array();
  for (const auto& oidc : providers)
    out.object()
        .member("name", oidc->settings().values.name)
        .member("loginUrl", oidc->settings().login_url())
        .end();
  out.end().end();
  co_return json_reply(std::move(body));
}

awaitable<response> oauth_login(context& c) {
  auto* const oidc = asked_for(c);
  if (!oidc)
    co_return no_such_provider();
  auto to = co_await oidc->begin();
  if (!to)
    co_return failed(to.error());
  if (c.request.params().get("then") == "console")
    to->cookie.insert(oidc->cookie_name().size() + 1, console_mark);
  http::response answer;
  answer.status = 302;
  answer.headers = {{"Location", to->location},
                    {"Set-Cookie", to->cookie},
                    {"Cache-Control", "no-store"}};
  co_return answer;
}

awaitable<response> oauth_callback(context& c) {
  auto* const oidc = asked_for(c);
  if (!oidc)
    co_return no_such_provider();
  const auto& params = c.request.params();
  const auto text = [&](std::string_view name) {
    return std::string(params.get(name));
  };
  oidc::callback with{.state = text("state"),
                      .code = text("code"),
                      .error = text("error"),
                      .issuer = text("iss")};
  std::string cookie(http::cookie_of(c.request, oidc->cookie_name()));
  const bool is_for_console = cookie.starts_with(console_mark);
  cookie.erase(0, is_for_console ? console_mark.size() : 0);
  const auto who = co_await oidc->finish(std::move(with), std::move(cookie));
  if (!who)
    co_return failed(who.error());
  c.request.caller.who = who->who; // for the audit log
  auto& authn = *oauth_of(c).authn;
  const auto token = co_await authn.make_token(*who);
  if (!token)
    co_return failed(token.error());
  if (const auto& enter = oauth_of(c).enter_console; enter && is_for_console) {
    auto answer = enter(c.request, *token, authn.token_ttl());
    answer.headers.emplace_back("Set-Cookie", oidc->no_cookie());
    answer.headers.emplace_back("Cache-Control", "no-store");
    co_return answer;
  }
  std::string body;
  common::json_out(body)
      .object()
      .member("accessToken", *token)
      .member("tokenTtl", authn.token_ttl().count())
      .member("globalAdmin", who->who->unbounded)
      .member("username", who->who->name)
      .member("provider", oidc->settings().values.name)
      .end();
  auto answer = json_reply(std::move(body));
  answer.headers = {{"Authorization", "Bearer " + *token},
                    {"Set-Cookie", oidc->no_cookie()},
                    {"Cache-Control", "no-store"}};
  co_return answer;
}

/// These routes are public, because callers use them to authenticate.
constexpr auto nobody_asked = common::always_public;
constexpr auto logging_in = common::public_login("console/users");
constexpr common::route table[] = {
    on_get("/v3/auth/oauth/providers", nobody_asked, &oauth_providers),
    on_get("/v3/auth/oauth/login/{provider}", nobody_asked, &oauth_login),
    on_get("/v3/auth/oauth/callback/{provider}", logging_in, &oauth_callback),
};

} // namespace oauth_api
} // namespace

common::product oauth_product(std::shared_ptr<const oauth_dependencies> deps,
                              std::string context_path) {
  return product_beside(oauth_api::table, std::move(deps),
                        std::move(context_path));
}

} // namespace muster::nacos
