#include "protocols/apis/console/session.hpp"

#include <optional>
#include <utility>

#include "actors/core/accounts/adoption.hpp"
#include "actors/core/base/text.hpp"
#include "protocols/apis/console/dependencies.hpp"
#include "protocols/base/http/cookies.hpp"
#include "protocols/base/text/digest.hpp"
#include "protocols/base/text/json_out.hpp"

namespace muster::console {

namespace {

using boost::asio::awaitable;
using common::context;
using common::json_out;
using common::json_value;
using std::chrono::seconds;

/// Browsers silently drop a cookie of more than 4,096 bytes.
constexpr std::size_t consul_token_bytes_max = 1'024;

/// The cookie has no path, so the browser uses the request's, including any
/// proxy prefix. Without `lasts`, it expires when the browser is closed.
std::pair<std::string, std::string> cookie(const http::request& asked,
                                           std::string_view name,
                                           std::string_view value,
                                           std::optional<seconds> lasts) {
  auto text = std::string(name).append("=").append(value);
  text += "; HttpOnly; SameSite=Strict";
  if (lasts)
    text += "; Max-Age=" + std::to_string(lasts->count());
  if (asked.is_tls || asked.header("X-Forwarded-Proto") == "https")
    text += "; Secure";
  return {"Set-Cookie", std::move(text)};
}

/// Also clears the Consul token, which may belong to the previous user.
http::response with_session(http::response answer, const http::request& asked,
                            std::string_view token, seconds lasts) {
  answer.headers.push_back(cookie(asked, session_cookie, token, lasts));
  answer.headers.push_back(cookie(asked, consul_cookie, {}, seconds{0}));
  return answer;
}

http::response passed_on(answer said) {
  if (said.body.starts_with('{'))
    return http::reply(said.status, "application/json", std::move(said.body));
  return refuse(said.status, said.body);
}

void write_permissions(json_out& out,
                       const accounts::table_snapshot& table_snapshot,
                       std::string_view user) {
  const auto bound = table_snapshot.roles_of_users().find(user);
  if (!bound)
    return;
  for (const auto& name : bound->roles)
    if (const auto role = table_snapshot.roles().find(name))
      for (const auto& each : role->permissions)
        out.object()
            .member("resource", each.resource)
            .member("action", each.action)
            .end();
}

void write_consul(json_out& out, const context& c) {
  const auto* consul_info = dependencies_of(c).find_module("consul");
  if (consul_info == nullptr) {
    out.value(nullptr);
    return;
  }
  const auto token = http::cookie_of(c.request, consul_cookie);
  out.object()
      .member("port", consul_info->port)
      .member("hasAcl", consul_info->has_acl)
      .member("configPrefix", consul_info->config_prefix)
      .member("token", token.empty() || !consul_info->has_acl
                           ? std::string{}
                           : common::md5_hex(token).substr(0, 6))
      .end();
}

} // namespace

std::string session_json(const context& c) {
  const auto& deps = dependencies_of(c);
  const auto port_of = [&deps](std::string_view name) {
    const auto* found = deps.find_module(name);
    return found != nullptr ? found->port : std::uint16_t{0};
  };
  const auto* apollo_info = deps.find_module("apollo");
  const auto user = deps.to_apis->user_of(c.request);
  const auto table_snapshot = c.node.account_snapshot();
  std::string json;
  json_out out(json);
  out.object()
      .member("asksWho", deps.to_apis->asks_who())
      .member("hasAdmin",
              user || !table_snapshot || accounts::has_admin(*table_snapshot))
      // For a page that an older node has served.
      .member("providerUrl",
              deps.providers.empty() ? std::string{} : deps.providers[0].url)
      .member("user", user ? user->name : std::string{})
      .member("isAdmin", user && user->unbounded)
      .member("address", c.node.members()->own().address())
      .member("contextPath", deps.context_path)
      .member("isTls", deps.is_tls)
      .member("isStandalone", c.node.facts().standalone)
      .member("hasAudit", deps.has_audit)
      .member("apolloPort", port_of("apollo"))
      .member("apolloRequiresKey",
              user && apollo_info != nullptr && apollo_info->has_acl)
      .member("xdsPort", port_of("xds"))
      .member("hasKubernetes", deps.find_module("k8s") != nullptr)
      .member("hasBridges", deps.find_module("bridge") != nullptr)
      .member("hasFederation", deps.find_module("federation") != nullptr);
  out.key("providers").array();
  for (const auto& login : deps.providers)
    out.object().member("name", login.name).member("url", login.url).end();
  out.end();
  out.key("ports").object();
  for (const auto& [name, api] : deps.modules)
    out.member(name, api.port);
  out.end();
  write_consul(out.key("consul"), c);
  out.key("permissions").array();
  if (user && table_snapshot)
    write_permissions(out, *table_snapshot, user->name);
  out.end().end();
  return json;
}

awaitable<http::response> log_in(context& c, const json_value& body) {
  const auto& to_apis = *dependencies_of(c).to_apis;
  if (!to_apis.asks_who())
    co_return refuse(
        400, "authentication is disabled on this node, so there is no login");
  call wanted{http::method::post, "/nacos/v3/auth/user/login"};
  wanted.set_form({{"username", body["username"].text()},
                   {"password", body["password"].text()}});
  auto said = co_await to_apis.make(c, wanted);
  const auto given = common::parse_json(said.body);
  if (said.status != 200 || !given)
    co_return passed_on(std::move(said));
  const seconds lasts{
      parse_number<int>((**given)["tokenTtl"].text()).value_or(0)};
  co_return with_session(json_reply("{}"), c.request,
                         (**given)["accessToken"].text(), lasts);
}

awaitable<http::response> log_out(context& c, const json_value& /*body*/) {
  co_return with_session(json_reply("{}"), c.request, {}, seconds{0});
}

awaitable<http::response> keep_consul_token(context& c,
                                            const json_value& body) {
  const auto token = common::url_encode(body["token"].text());
  if (token.empty() || token.size() > consul_token_bytes_max)
    co_return refuse(400, "token must be a string of 1 to 1,024 bytes");
  // This route needs no permission but rejects an unknown token.
  const call wanted{.verb = http::method::post,
                    .target = "/v1/internal/acl/authorize?token=" + token,
                    .body = "[]"};
  auto said = co_await dependencies_of(c).to_apis->make(c, wanted);
  if (said.status != 200)
    co_return passed_on(std::move(said));
  auto answer = json_reply("{}");
  answer.headers.push_back(
      cookie(c.request, consul_cookie, token, std::nullopt));
  co_return answer;
}

awaitable<http::response> forget_consul_token(context& c,
                                              const json_value& /*body*/) {
  auto answer = json_reply("{}");
  answer.headers.push_back(cookie(c.request, consul_cookie, {}, seconds{0}));
  co_return answer;
}

http::response enter(const http::request& request,
                     std::string_view context_path, std::string_view token,
                     seconds lasts) {
  auto answer = with_session(http::reply(302, {}, {}), request, token, lasts);
  for (auto& [name, text] : answer.headers)
    text.append("; Path=").append(context_path).append("/ui/api");
  answer.headers.emplace_back("Location", std::string(context_path) + '/');
  return answer;
}

} // namespace muster::console
