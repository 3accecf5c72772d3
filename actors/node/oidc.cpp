#include "actors/node/oidc.hpp"

#include <memory>
#include <utility>

#include "actors/node/accounts.hpp"
#include "actors/support/breakers/breaker.hpp"
#include "protocols/outbound/client.hpp"
#include "protocols/outbound/probing/networks.hpp"

namespace muster {

namespace {

boost::asio::awaitable<result<oidc::provider_response>>
send_to_provider(const oidc::http_request& what, outbound::call_options how) {
  const outbound::request sent{.url = what.to,
                               .method = what.method,
                               .headers = what.headers,
                               .body = what.body};
  auto got = co_await outbound::fetch(sent, std::move(how));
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
  return oidc_parts{std::move(*from), [options](const oidc::http_request& what,
                                                const std::stop_token& stop) {
                      auto how = options;
                      how.stop = stop;
                      return send_to_provider(what, std::move(how));
                    }};
}

} // namespace muster
