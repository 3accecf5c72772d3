#include "actors/support/accounts/oidc/configuration.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"

namespace muster::oidc {

namespace {

constexpr std::string_view callback_path = "/v3/auth/oauth/callback/";
constexpr std::string_view login_path = "/v3/auth/oauth/login/";

std::unexpected<error> invalid_setting(std::string_view setting,
                                       std::string_view problem) {
  return fail(errc::invalid_argument, "core.auth.plugin.oidc."
                                          + std::string(setting) + ": "
                                          + std::string(problem));
}

/// The name appears unescaped in paths, cookies and user names.
bool is_name(std::string_view text) {
  constexpr std::size_t chars_max = 32;
  return !text.empty() && text.size() <= chars_max
         && ascii::is_made_of(text, "-");
}

result<void> read_issuer(configuration& into) {
  const auto parsed = parse_http_url(into.values.issuer);
  if (!parsed || !parsed->query.empty())
    return invalid_setting(
        "issuer-uri",
        "expected a URL such as https://login.example.com/realms/main");
  if (!parsed->is_secure && !parsed->is_loopback() && !into.values.plaintext)
    return invalid_setting(
        "issuer-uri", "a provider on another host must use https://; "
                      "core.auth.plugin.oidc.plaintext=true allows http://, "
                      "but lets anyone on the network path log in as any user");
  into.issuer = *parsed;
  return {};
}

result<void> read_redirect(configuration& into) {
  const auto end = std::string(callback_path) + into.values.name;
  const auto parsed = parse_http_url(into.values.redirect_uri);
  // The path also stands in a cookie, where ';' would end it.
  if (!parsed || !parsed->query.empty() || !parsed->path.ends_with(end)
      || parsed->path.contains(';'))
    return invalid_setting("redirect-uri",
                           "expected the callback URL as browsers reach it, "
                           "such as https://muster.example.com/nacos"
                               + end);
  into.redirect = *parsed;
  return {};
}

result<void> read_roles(configuration& into) {
  const auto& v = into.values;
  for (const auto rule : split_trimmed(v.role_mapping, ";")) {
    // Values may contain colons.
    const auto colon = std::min(rule.rfind(':'), rule.size());
    const auto value = ascii::trim(rule.substr(0, colon));
    const auto role =
        ascii::trim(rule.substr(std::min(colon + 1, rule.size())));
    if (value.empty() || role.empty())
      return invalid_setting(
          "role-mapping",
          "expected VALUE:ROLE pairs separated by ';', such as ops:operators");
    into.roles.push_back({std::string(value), std::string(role)});
  }
  if (!v.admin_role.empty())
    into.roles.push_back({v.admin_role, std::string(admin_role)});
  if (!into.roles.empty() && v.roles_claim.empty())
    return invalid_setting(
        "roles-claim",
        "is missing; set it to the ID token claim that holds the user's roles");
  return {};
}

void add_once(std::vector<std::string>& to, const std::string& role) {
  if (std::ranges::find(to, role) == to.end())
    to.push_back(role);
}

} // namespace

std::vector<std::string>
configuration::roles_of(const std::vector<std::string>& values_shown) const {
  std::vector<std::string> out;
  for (const auto& each : roles)
    if (std::ranges::find(values_shown, each.value) != values_shown.end())
      add_once(out, each.role);
  return out;
}

std::vector<std::string> configuration::managed_roles() const {
  std::vector<std::string> out;
  for (const auto& each : roles)
    add_once(out, each.role);
  return out;
}

std::string configuration::login_url() const {
  const auto& callback = values.redirect_uri;
  const auto front =
      callback.size() - callback_path.size() - values.name.size();
  return callback.substr(0, front) + std::string(login_path) + values.name;
}

result<configuration> check(oidc_settings values) {
  configuration out;
  out.values = std::move(values);
  const auto& v = out.values;
  if (!is_name(v.name))
    return invalid_setting("name", "expected 1 to 32 letters, digits and '-'");
  MUSTER_TRY(read_issuer(out));
  if (v.client_id.empty())
    return invalid_setting(
        "client-id",
        "is missing; set it to the client ID that the provider issued");
  if (v.client_secret.text.empty())
    return invalid_setting(
        "client-secret",
        "is missing; set it to the client secret that the provider issued");
  MUSTER_TRY(read_redirect(out));
  if (const auto scopes = split_trimmed(v.scope, " ");
      std::ranges::find(scopes, "openid") == scopes.end())
    return invalid_setting(
        "scope", "expected scopes separated by spaces, including openid");
  if (v.username_claim.empty())
    return invalid_setting("username-claim", "is missing");
  MUSTER_TRY(read_roles(out));
  return out;
}

} // namespace muster::oidc
