#include "actors/node/oidc.hpp"

#include <utility>

#include "actors/node/accounts.hpp"
#include "protocols/http_client/fetch.hpp"

namespace muster {

namespace {

const http_client::bounds one_request{.at_most = milliseconds{5'000},
                                      .body_bytes_max = 512U << 10};

result<oidc::http_answer> ask(const oidc::http_request& what,
                              const http_client::trust_store_ptr& trusted,
                              const std::stop_token& stop) {
  const http_client::request wanted{.host = what.to.host,
                                    .port = what.to.port,
                                    .method = what.method,
                                    .target = what.to.target(),
                                    .headers = what.headers,
                                    .body = what.body,
                                    .trusted =
                                        what.to.is_secure ? trusted : nullptr};
  auto got = http_client::fetch(wanted, one_request, stop);
  if (!got)
    return std::unexpected(std::move(got.error()));
  return oidc::http_answer{got->status, std::move(got->body)};
}

} // namespace

result<std::optional<oidc_parts>> oidc_of(const settings& s) {
  const bool is_asked_for = s.auth.system_type == "oidc";
  if ((s.oidc.issuer.empty() && !is_asked_for) || !switches_of(s).any())
    return std::nullopt;
  auto from = oidc::check(s.oidc);
  if (!from)
    return std::unexpected(std::move(from.error()));
  auto trusted =
      http_client::trust_store::read("core.auth.plugin.oidc.ca", s.oidc.ca);
  if (!trusted)
    return fail(errc::invalid_argument, std::move(trusted.error().message));
  return oidc_parts{std::move(*from), [trusted = std::move(*trusted)](
                                          const oidc::http_request& what,
                                          const std::stop_token& stop) {
                      return ask(what, trusted, stop);
                    }};
}

} // namespace muster
