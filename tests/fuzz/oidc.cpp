// What OpenID Connect providers and browsers may say, in each of its parts.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/base64.hpp"
#include "actors/support/accounts/oidc/provider.hpp"

using namespace muster;

namespace {

const oidc::configuration& configured() {
  static const auto one = [] {
    oidc_settings s;
    s.issuer = "https://a";
    s.client_id = "c";
    s.client_secret.text = "s";
    s.redirect_uri = "https://b/v3/auth/oauth/callback/oidc";
    s.roles_claim = "a.b";
    s.admin_role = "r";
    return oidc::check(s).value();
  }();
  return one;
}

void require(bool what) {
  if (!what)
    std::abort();
}

/// Nobody has a key for it, so it must never count.
void take_token(std::string_view text) {
  static const auto keys = oidc::key_set::read(R"({"keys":[{"kty":"OKP",
      "crv":"Ed25519","x":"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"}]})")
                               .value();
  const auto with_head = muster::encode(base64::url, R"({"alg":"EdDSA"})") + '.'
                         + std::string(text);
  for (const auto& token : {std::string(text), with_head})
    require(!oidc::check_id_token(token, keys, configured(), {}, {}));
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (const auto url = parse_http_url(text))
    require(url->target().starts_with('/') && !url->host.empty());
  if (const auto said = oidc::read_metadata(text, configured()))
    require(said->token_endpoint.is_secure && said->jwks.is_secure);
  if (const auto keys = oidc::key_set::read(text))
    keys->find(oidc::algorithm::rs256, {});
  static_cast<void>(oidc::read_token_response({200, std::string(text)}));
  const std::vector keys{std::string(32, 'k')};
  require(!oidc::unseal(text, keys, "oidc", {}));
  take_token(text);
  return 0;
}
