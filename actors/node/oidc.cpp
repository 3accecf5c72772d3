#include "actors/node/oidc.hpp"

#include <memory>
#include <utility>

#include "actors/node/accounts.hpp"
#include "actors/support/breakers/breaker.hpp"
#include "protocols/outbound/client.hpp"
#include "protocols/outbound/probing/networks.hpp"
#include "protocols/outbound/report.hpp"

namespace muster {

namespace {

constexpr const char* secret_setting = "core.auth.plugin.oidc.client-secret";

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
                 external::remote_system provider) {
  const bool has_secret = request.method == "POST";
  if (has_secret)
    how.redirect_allows = nullptr;
  const outbound::request sent{.url = request.to,
                               .method = request.method,
                               .headers = request.headers,
                               .body = request.body};
  auto got = co_await outbound::fetch(sent, std::move(how));
  if (has_secret)
    report_token_request(provider, got);
  else if (!got || got->status != 200) // A success does not prove the secret.
    outbound::report(provider, got);
  MUSTER_CO_TRY(got);
  oidc::provider_response out{got->status, std::move(got->body)};
  co_return out;
}

} // namespace

result<std::optional<oidc_parts>> oidc_of(const settings& s) {
  const bool is_asked_for = s.auth.system_type == "oidc";
  if ((s.oidc.issuer.empty() && !is_asked_for) || !switches_of(s).any())
    return std::nullopt;
  auto from = oidc::check(s.oidc);
  MUSTER_TRY(from);
  auto trusted =
      outbound::trust_store::read("core.auth.plugin.oidc.ca", s.oidc.ca);
  if (!trusted)
    return fail(errc::invalid_argument, std::move(trusted.error().message));
  const outbound::call_options options{
      .timeout = milliseconds{5'000},
      .body_bytes_max = 512U << 10U,
      .tls = {.trusted = std::move(*trusted)},
      .redirects = outbound::redirect_policy::safe,
      .redirect_allows =
          [](const std::string& ip) { return probing::may_be_checked({}, ip); },
      .body = outbound::body_use::self_delimiting,
      .breaker = std::make_shared<breakers::breaker>("oidc")};
  const external::remote_system provider(
      {.title = "the OpenID Connect provider",
       .credentials = {{secret_setting, s.oidc.client_secret.text}},
       .bound_to = {"core.auth.plugin.oidc.issuer-uri",
                    "core.auth.plugin.oidc.client-id"}});
  from->secret_source = [provider] {
    return provider.credential(secret_setting);
  };
  return oidc_parts{
      std::move(*from), [options, provider](const oidc::http_request& request,
                                            const std::stop_token& stop) {
        auto how = options;
        how.stop = stop;
        return send_to_provider(request, std::move(how), provider);
      }};
}

} // namespace muster
