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

std::unexpected<error> invalid_setting(const configuration& checked,
                                       std::string_view setting,
                                       std::string_view problem) {
  return fail(errc::invalid_argument, checked.prefix + std::string(setting)
                                          + ": " + std::string(problem));
}

/// The name appears unescaped in paths, cookies and user names.
bool is_name(std::string_view text) {
  constexpr std::size_t chars_max = 32;
  return !text.empty() && text.size() <= chars_max
         && ascii::is_made_of(text, "-");
}

result<http_url> read_provider_url(const configuration& checked,
                                   std::string_view setting,
                                   std::string_view text,
                                   std::string_view example) {
  const auto parsed = parse_http_url(text);
  if (!parsed || !parsed->query.empty())
    return invalid_setting(checked, setting,
                           "expected a URL such as " + std::string(example));
  if (!parsed->is_secure && !parsed->is_loopback() && !checked.values.plaintext)
    return invalid_setting(
        checked, setting,
        "a provider on another host must use https://; " + checked.prefix
            + "plaintext=true allows http://, but lets anyone on the network "
              "path log in as any user");
  return *parsed;
}

result<void> read_redirect(configuration& into) {
  const auto end = std::string(callback_path) + into.values.name;
  const auto parsed = parse_http_url(into.values.redirect_uri);
  // The path also stands in a cookie, where ';' would end it.
  if (!parsed || !parsed->query.empty() || !parsed->path.ends_with(end)
      || parsed->path.contains(';'))
    return invalid_setting(into, "redirect-uri",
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
          into, "role-mapping",
          "expected VALUE:ROLE pairs separated by ';', such as ops:operators");
    into.roles.push_back({std::string(value), std::string(role)});
  }
  if (!v.admin_role.empty())
    into.roles.push_back({v.admin_role, std::string(admin_role)});
  return {};
}

result<void> read_openid(configuration& into) {
  const auto& v = into.values;
  const auto issuer = read_provider_url(
      into, "issuer-uri", v.issuer, "https://login.example.com/realms/main");
  MUSTER_TRY(issuer);
  into.issuer = *issuer;
  if (const auto scopes = split_trimmed(v.scope, " ");
      std::ranges::find(scopes, "openid") == scopes.end())
    return invalid_setting(
        into, "scope", "expected scopes separated by spaces, including openid");
  if (v.username_claim.empty())
    return invalid_setting(into, "username-claim", "is missing");
  if (!into.roles.empty() && v.roles_claim.empty())
    return invalid_setting(
        into, "roles-claim",
        "is missing; set it to the ID token claim that holds the user's roles");
  return {};
}

bool is_github_name(std::string_view text) {
  return !text.empty() && ascii::is_made_of(text, "-_.:");
}

bool is_github_team(std::string_view text) {
  const auto organization = take_until(text, '/');
  return is_github_name(organization) && is_github_name(text);
}

std::string_view organization_in(std::string_view group) {
  return group.substr(0, group.find('/'));
}

result<void> read_github_urls(configuration& checked,
                              github_configuration& into) {
  auto& v = checked.values;
  // With only some of them set, the secret or the token would go to github.com.
  const bool is_default = v.authorize_endpoint.empty()
                          && v.token_endpoint.empty()
                          && v.userinfo_endpoint.empty();
  const auto read_url = [&](std::string_view setting, std::string& text,
                            std::string_view default_url,
                            http_url& url) -> result<void> {
    if (is_default)
      text = default_url;
    if (text.empty())
      return invalid_setting(checked, setting,
                             "is missing; set all three endpoints, or none");
    const auto parsed = read_provider_url(checked, setting, text, default_url);
    MUSTER_TRY(parsed);
    url = *parsed;
    return {};
  };
  MUSTER_TRY(read_url("authorize-endpoint", v.authorize_endpoint,
                      "https://github.com/login/oauth/authorize",
                      into.authorize));
  MUSTER_TRY(read_url("token-endpoint", v.token_endpoint,
                      "https://github.com/login/oauth/access_token",
                      into.token));
  MUSTER_TRY(read_url("userinfo-endpoint", v.userinfo_endpoint,
                      "https://api.github.com/user", into.user));
  if (!into.user.path.ends_with("/user"))
    return invalid_setting(
        checked, "userinfo-endpoint",
        "expected a URL such as https://github.example.com/api/v3/user");
  return {};
}

/// GitHub ignores the case of names, so they are kept in lower case.
result<void> read_github(configuration& into) {
  auto& v = into.values;
  if (!v.issuer.empty())
    return invalid_setting(into, "issuer-uri",
                           "does not apply to GitHub; for another server than "
                           "github.com, set the three endpoints");
  github_configuration github;
  MUSTER_TRY(read_github_urls(into, github));
  for (const auto name : split_trimmed(v.allowed_organizations, ",")) {
    if (!is_github_name(name))
      return invalid_setting(into, "allowed-organizations",
                             "expected comma-separated names, such as acme");
    github.allowed.push_back(ascii::lower(name));
  }
  for (const auto name : split_trimmed(v.allowed_teams, ",")) {
    if (!is_github_team(name))
      return invalid_setting(into, "allowed-teams",
                             "expected comma-separated ORGANIZATION/TEAM names "
                             "as in the team's URL, such as acme/shop-team");
    github.allowed.push_back(ascii::lower(name));
  }
  if (github.allowed.empty())
    return invalid_setting(into, "allowed-organizations",
                           "is missing; set it or allowed-teams, because "
                           "anyone can create a GitHub account");
  for (auto& rule : into.roles) {
    const auto* setting =
        rule.value == v.admin_role ? "admin-role" : "role-mapping";
    if (!is_github_name(rule.value) && !is_github_team(rule.value))
      return invalid_setting(
          into, setting,
          "expected ORGANIZATION or ORGANIZATION/TEAM as in the team's URL, "
          "such as acme/shop-team");
    rule.value = ascii::lower(rule.value);
    // Anyone can register a team's name as an organization.
    const auto organization = organization_in(rule.value);
    if (std::ranges::count(github.allowed, organization, organization_in) == 0)
      return invalid_setting(
          into, setting,
          "names an organization that is in neither allowed-organizations nor "
          "allowed-teams; write a team as ORGANIZATION/TEAM");
  }
  v.scope = "read:org";
  into.github = std::move(github);
  return {};
}

result<void> read_protocol(configuration& into) {
  const auto& v = into.values;
  const auto type = ascii::lower(v.type);
  if (type == "github")
    return read_github(into);
  // Batata has further names for providers that speak OpenID Connect.
  if (type != "oidc" && type != "google" && type != "microsoft"
      && type != "generic")
    return invalid_setting(into, "provider-type", "expected oidc or github");
  if (!v.allowed_organizations.empty() || !v.allowed_teams.empty())
    return invalid_setting(
        into, "provider-type",
        "must be github if allowed-organizations or allowed-teams is set");
  return read_openid(into);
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

std::string configuration::user_source() const {
  // Every GitHub server numbers its users from 1.
  return github ? "github:" + ascii::lower(github->user.host)
                : "oidc:" + values.name;
}

result<configuration> check(oidc_settings values, std::string_view prefix) {
  configuration out;
  out.values = std::move(values);
  out.prefix = prefix;
  const auto& v = out.values;
  if (!is_name(v.name))
    return invalid_setting(out, "name",
                           "expected 1 to 32 letters, digits and '-'");
  MUSTER_TRY(read_roles(out));
  MUSTER_TRY(read_protocol(out));
  if (v.client_id.empty())
    return invalid_setting(
        out, "client-id",
        "is missing; set it to the client ID that the provider issued");
  if (v.client_secret.text.empty())
    return invalid_setting(
        out, "client-secret",
        "is missing; set it to the client secret that the provider issued");
  MUSTER_TRY(read_redirect(out));
  return out;
}

} // namespace muster::oidc
