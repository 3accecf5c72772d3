#include "actors/node/oidc.hpp"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/node/accounts.hpp"
#include "actors/support/breakers/breaker.hpp"
#include "protocols/outbound/client.hpp"
#include "protocols/outbound/probing/networks.hpp"
#include "protocols/outbound/report.hpp"

namespace muster {

namespace {

constexpr std::size_t named_providers_max = 16;

/// Providers differ in the statuses of these errors, and anyone can cause the
/// second one.
void report_token_request(const external::remote_system& provider,
                          const result<outbound::response>& outcome) {
  const auto names_error = [&outcome](std::string_view code) {
    return outcome && outcome->status != 200 && outcome->body.contains(code);
  };
  if (names_error("invalid_client") || names_error("unauthorized_client"))
    provider.failed("it refused the client ID or the client secret");
  else if (names_error("invalid_grant"))
    provider.succeeded();
  else
    outbound::report(provider, outcome);
}

boost::asio::awaitable<result<oidc::provider_response>>
send_to_provider(const oidc::http_request& request, outbound::call_options how,
                 external::remote_system provider, bool reports_status) {
  const bool has_secret = request.method == "POST";
  if (has_secret)
    how.redirect_allows = nullptr;
  const outbound::request sent{.url = request.to,
                               .method = request.method,
                               .headers = request.headers,
                               .body = request.body};
  auto got = co_await outbound::fetch(sent, std::move(how));
  if (reports_status) {
    if (has_secret)
      report_token_request(provider, got);
    else if (!got || got->status != 200) // A success does not prove the secret.
      outbound::report(provider, got);
  }
  MUSTER_CO_TRY(got);
  oidc::provider_response out{got->status, std::move(got->body),
                              std::move(got->headers)};
  co_return out;
}

result<outbound::call_options>
provider_call_options(const oidc::configuration& from) {
  auto trusted =
      outbound::trust_store::read(from.prefix + "ca", from.values.ca);
  if (!trusted)
    return fail(errc::invalid_argument, std::move(trusted.error().message));
  const bool is_named = from.prefix != oidc::plugin_prefix;
  outbound::call_options options{
      .timeout = milliseconds{5'000},
      .body_bytes_max = 512U << 10U,
      .tls = {.trusted = std::move(*trusted)},
      .redirects = outbound::redirect_policy::safe,
      .redirect_allows =
          [](const std::string& ip) { return probing::may_be_checked({}, ip); },
      .body = outbound::body_use::self_delimiting,
      .breaker = std::make_shared<breakers::breaker>(
          "oidc", is_named ? from.values.name : std::string())};
  if (from.github) {
    // Every request carries the secret or a token.
    options.redirects = outbound::redirect_policy::never;
    // Each team on a page repeats its whole organization.
    options.body_bytes_max = 2U << 20U;
  }
  return options;
}

result<oidc_parts> make_login_provider(const oidc_settings& values,
                                       const std::string& prefix) {
  auto from = oidc::check(values, prefix);
  MUSTER_TRY(from);
  const auto options = provider_call_options(*from);
  MUSTER_TRY(options);
  const auto secret_setting = prefix + "client-secret";
  external::description described{.title = "the OpenID Connect provider"};
  if (prefix != oidc::plugin_prefix)
    described.title = "the login provider " + values.name;
  described.credentials.emplace(secret_setting, values.client_secret.text);
  for (const char* setting :
       {"issuer-uri", "client-id", "provider-type", "token-endpoint"})
    described.bound_to.push_back(prefix + setting);
  const external::remote_system provider(std::move(described));
  from->secret_source = [provider, secret_setting] {
    return provider.credential(secret_setting);
  };
  from->report_health = [provider](const result<void>& health) {
    if (health)
      provider.succeeded();
    else
      provider.failed(health.error().message);
  };
  const bool reports_status = !from->github.has_value();
  auto transport = [base = *options, provider,
                    reports_status](const oidc::http_request& request,
                                    const std::stop_token& stop) {
    auto how = base;
    how.stop = stop;
    return send_to_provider(request, std::move(how), provider, reports_status);
  };
  return oidc_parts{std::move(*from), std::move(transport)};
}

/// Batata names the discovery document instead of the issuer, and has a list
/// of scopes.
oidc_settings named_provider(oidc_settings values, const std::string& name) {
  constexpr std::string_view document = "/.well-known/openid-configuration";
  values.name = name;
  if (values.issuer.ends_with(document))
    values.issuer.resize(values.issuer.size() - document.size());
  std::ranges::replace(values.scope, ',', ' ');
  return values;
}

std::unexpected<error> invalid_provider_list(const std::string& problem) {
  return fail(errc::invalid_argument,
              "core.auth.oauth.active-providers: " + problem);
}

} // namespace

result<std::vector<oidc_parts>> oidc_of(const settings& s) {
  std::vector<oidc_parts> providers;
  if (!switches_of(s).any())
    return providers;
  const auto names = s.oauth.active_names();
  if (names.size() > named_providers_max)
    return invalid_provider_list("expected at most 16 names");
  const bool is_asked_for = s.auth.system_type == "oidc" && names.empty();
  if (!s.oidc.issuer.empty() || is_asked_for) {
    auto made = make_login_provider(s.oidc, std::string(oidc::plugin_prefix));
    MUSTER_TRY(made);
    providers.push_back(std::move(*made));
  }
  for (const auto& name : names) {
    const auto prefix = oauth_settings::prefix_of(name);
    const auto found = s.oauth.providers.find(name);
    if (found == s.oauth.providers.end())
      return invalid_provider_list("there are no settings " + prefix + "*");
    if (!found->second.enabled)
      continue;
    // Providers with the same name would share their users.
    for (const auto& earlier : providers)
      if (ascii::equal_ignoring_case(earlier.from.values.name, name))
        return invalid_provider_list("two providers have the name " + name);
    auto made =
        make_login_provider(named_provider(found->second, name), prefix);
    MUSTER_TRY(made);
    providers.push_back(std::move(*made));
  }
  return providers;
}

} // namespace muster
