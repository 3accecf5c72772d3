#include "actors/support/accounts/oidc/github.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <boost/json/parse.hpp>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "actors/support/accounts/oidc/member_text.hpp"

namespace muster::oidc {

namespace {

namespace json = boost::json;

constexpr unsigned github_ok = 200;
/// For each list, with 100 entries on a page.
constexpr std::size_t github_pages_max = 20;
constexpr std::chrono::seconds github_login_time{30};

bool is_same_origin(const http_url& left, const http_url& right) {
  return left.is_secure == right.is_secure && left.port == right.port
         && ascii::equal_ignoring_case(left.host, right.host);
}

/// Returns null if the body is not JSON.
json::value github_body(const provider_response& response) {
  boost::system::error_code broken;
  return json::parse(response.body, broken);
}

/// Joins the values if the header is repeated.
std::string github_header(const provider_response& response,
                          std::string_view name) {
  std::string values;
  for (const auto& [key, value] : response.headers)
    if (ascii::equal_ignoring_case(key, name))
      values.append(value).append(",");
  return values;
}

/// Returns nothing on the last page. The next request carries the user's token,
/// so it must not leave the API's server.
result<std::optional<http_url>> github_next_page(std::string_view links,
                                                 const http_url& api) {
  for (const auto entry : split(links, '<')) {
    const auto end = entry.find('>');
    const auto parameters =
        ascii::lower(end == entry.npos ? entry : entry.substr(end + 1));
    const auto words = split_trimmed(parameters, ";,=\" ");
    if (std::ranges::find(words, std::string_view("next")) == words.end())
      continue;
    const auto next = parse_http_url(entry.substr(0, end));
    if (!next || !is_same_origin(*next, api))
      return fail(errc::unavailable,
                  "GitHub's link to the next page is invalid or leads to "
                  "another server than userinfo-endpoint");
    return next;
  }
  return std::optional<http_url>();
}

/// Returns `organization` or `organization/team`, or "" for an invalid entry.
std::string github_group(const json::value& entry, bool is_team) {
  const auto* members = entry.if_object();
  if (members == nullptr)
    return {};
  if (!is_team)
    return ascii::lower(member_text(*members, "login"));
  const auto* owner = members->if_contains("organization");
  const auto organization = owner ? github_group(*owner, false) : std::string();
  const auto slug = member_text(*members, "slug");
  if (organization.empty() || slug.empty())
    return {};
  return organization + '/' + ascii::lower(slug);
}

/// Users can remove the scope from the authorization URL, and the lists may
/// then be incomplete. The broader scopes include `read:org`.
bool github_shows_groups(std::string_view scopes) {
  for (const auto scope : split_trimmed(scopes, ", "))
    if (scope == "read:org" || scope == "write:org" || scope == "admin:org")
      return true;
  return false;
}

} // namespace

provider_metadata github_metadata(const configuration& settings) {
  provider_metadata out;
  out.authorization_endpoint = settings.values.authorize_endpoint;
  out.token_endpoint = settings.github->token;
  out.takes_basic = false;
  return out;
}

bool is_github_issuer(std::string_view issuer,
                      const github_configuration& github) {
  const auto url = parse_http_url(issuer);
  return issuer.empty() || (url && is_same_origin(*url, github.authorize));
}

github_login::github_login(const configuration& settings, const clock& time,
                           http_request code_exchange)
    : settings_(settings), time_(time),
      deadline_(time.steady() + github_login_time),
      request_(std::move(code_exchange)) {}

void github_login::receive(const result<provider_response>& response) {
  result<void> health;
  if (!response)
    health = std::unexpected(response.error());
  else
    health = accept(*response);
  if (health && stage_ != stage::done) {
    if (time_.steady() < deadline_)
      return;
    health = fail(errc::deadline_exceeded,
                  "GitHub took more than 30 seconds for one login");
  }
  if (health)
    outcome_.emplace(admit());
  else
    outcome_.emplace(std::unexpected(health.error()));
  const auto code = health ? errc::ok : health.error().code;
  if (settings_.report_health && code != errc::unauthenticated
      && code != errc::cancelled)
    settings_.report_health(health);
}

result<void> github_login::accept(const provider_response& response) {
  if (response.status != github_ok)
    return fail(errc::unavailable, "GitHub returned HTTP "
                                       + std::to_string(response.status)
                                       + " for " + request_.to.path);
  if (stage_ == stage::token)
    return accept_token(response);
  return stage_ == stage::user ? accept_user(response) : accept_page(response);
}

/// This endpoint reports its errors with status 200.
result<void> github_login::accept_token(const provider_response& response) {
  const auto body = github_body(response);
  if (!body.is_object())
    return fail(errc::unavailable, "GitHub's token endpoint returned no JSON");
  const auto& members = body.get_object();
  const auto code = member_text(members, "error");
  if (code == "incorrect_client_credentials")
    return fail(errc::unavailable,
                "GitHub refused the client ID or the client secret");
  if (!code.empty())
    return fail(errc::unauthenticated,
                "GitHub rejected the login: " + shown_error(code));
  token_ = member_text(members, "access_token");
  if (token_.empty())
    return fail(errc::unavailable, "GitHub returned no access token");
  if (!github_shows_groups(member_text(members, "scope")))
    return fail(errc::unauthenticated,
                "GitHub did not grant the scope read:org; the client must be "
                "an OAuth app, and the user must accept that scope");
  stage_ = stage::user;
  get(settings_.github->user);
  return {};
}

/// A login can be renamed and then taken by someone else, but the ID cannot.
result<void> github_login::accept_user(const provider_response& response) {
  const auto body = github_body(response);
  const auto* members = body.if_object();
  const auto* id = members ? members->if_contains("id") : nullptr;
  if (id == nullptr || !id->is_int64() || id->get_int64() <= 0)
    return fail(errc::unavailable, "GitHub returned no numeric user ID");
  user_id_ = std::to_string(id->get_int64());
  begin_list(stage::organizations, "/orgs");
  return {};
}

result<void> github_login::accept_page(const provider_response& response) {
  if (github_header(response, "X-GitHub-SSO").contains("partial-results"))
    return fail(errc::unauthenticated,
                "GitHub hides organizations of user " + user_id_
                    + " until the user authorizes their SAML single sign-on");
  constexpr const char* invalid_list =
      "GitHub returned an invalid list of organizations or teams";
  const auto body = github_body(response);
  if (!body.is_array())
    return fail(errc::unavailable, invalid_list);
  for (const auto& entry : body.get_array()) {
    const auto group = github_group(entry, stage_ == stage::teams);
    if (group.empty())
      return fail(errc::unavailable, invalid_list);
    add_group(group);
  }
  const auto next =
      github_next_page(github_header(response, "Link"), settings_.github->user);
  MUSTER_TRY(next);
  if (next->has_value()) {
    if (++pages_ == github_pages_max)
      return fail(errc::unauthenticated,
                  "GitHub user " + user_id_
                      + " has more than 20 pages of organizations or teams");
    get(**next);
  } else if (stage_ == stage::organizations) {
    begin_list(stage::teams, "/teams");
  } else {
    stage_ = stage::done;
  }
  return {};
}

/// Keeps only what the settings name, which limits the memory of a login.
void github_login::add_group(const std::string& group) {
  if (std::ranges::count(settings_.github->allowed, group) != 0)
    is_allowed_ = true;
  if (std::ranges::count(settings_.roles, group, &value_role::value) != 0
      && std::ranges::count(mapped_groups_, group) == 0)
    mapped_groups_.push_back(group);
}

void github_login::begin_list(stage list, std::string_view path) {
  stage_ = list;
  pages_ = 0;
  auto url = settings_.github->user;
  url.path += path;
  url.query = "per_page=100";
  get(std::move(url));
}

/// GitHub also requires a User-Agent, which the HTTP client adds.
void github_login::get(http_url url) {
  request_ = http_request{.to = std::move(url)};
  request_.headers.emplace_back("Accept", "application/vnd.github+json");
  request_.headers.emplace_back("Authorization", "Bearer " + token_);
}

result<identity> github_login::admit() const {
  if (!is_allowed_)
    return fail(errc::unauthenticated,
                "GitHub user " + user_id_
                    + " is in no allowed organization or team, or the "
                      "organization has not approved this OAuth app");
  return identity{.name = "oauth_" + settings_.values.name + '_' + user_id_,
                  .roles = settings_.roles_of(mapped_groups_)};
}

} // namespace muster::oidc
