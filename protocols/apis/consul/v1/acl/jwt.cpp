#include "protocols/apis/consul/v1/acl/jwt.hpp"

#include <algorithm>

#include <openssl/err.h>
#include <openssl/pem.h>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/http_url.hpp"
#include "actors/support/accounts/oidc/key_set.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::consul::v1 {

namespace {

using namespace std::chrono_literals;

constexpr field config_fields[] = {{"JWTValidationPubKeys", as::texts},
                                   {"JWKSURL"},
                                   {"OIDCDiscoveryURL"},
                                   {"JWKSCACert|OIDCDiscoveryCACert"},
                                   {"JWTSupportedAlgs", as::texts},
                                   {"BoundAudiences", as::texts},
                                   {"BoundIssuer"},
                                   {"ClaimMappings", as::text_map},
                                   {"ListClaimMappings", as::text_map},
                                   {"ExpirationLeeway", as::duration},
                                   {"NotBeforeLeeway", as::duration},
                                   {"ClockSkewLeeway", as::duration}};

[[noreturn]] void invalid(const std::string& why) {
  refuse(500, "Invalid Auth Method: " + why);
}

[[noreturn]] void deny(const std::string& why) {
  refuse(403, "Permission denied: " + why);
}

oidc::public_key read_key(const std::string& pem) {
  const std::shared_ptr<BIO> text(
      BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), BIO_free);
  // Passing a password keeps OpenSSL from prompting on the terminal.
  std::string password;
  const std::shared_ptr<EVP_PKEY> key(
      PEM_read_bio_PUBKEY(text.get(), nullptr, nullptr, password.data()),
      EVP_PKEY_free);
  ERR_clear_error();
  for (const auto& [type, how] : {std::pair("RSA", oidc::algorithm::rs256),
                                  std::pair("EC", oidc::algorithm::es256),
                                  std::pair("ED25519", oidc::algorithm::eddsa)})
    if (key && EVP_PKEY_is_a(key.get(), type) == 1)
      return {{}, how, key};
  invalid("error parsing public key JWTValidationPubKeys: expected an RSA, EC "
          "or Ed25519 key in PEM format");
}

std::vector<oidc::public_key> keys_for(const json::object& config,
                                       const json::object& head,
                                       std::string_view fetched) {
  const auto name = string_at(head, "alg");
  const auto how = oidc::algorithm_of(name);
  const auto allowed = strings_at(config, "JWTSupportedAlgs");
  if (!how || (!allowed.empty() && std::ranges::count(allowed, name) == 0))
    deny("the token is signed with an unsupported algorithm");
  std::vector<oidc::public_key> out;
  for (const auto& pem : strings_at(config, "JWTValidationPubKeys"))
    if (auto one = read_key(pem); one.how == *how)
      out.push_back(std::move(one));
  if (const auto set = oidc::key_set::read(fetched))
    if (const auto* one = set->find(*how, string_at(head, "kid")))
      out.push_back(*one);
  return out;
}

/// Returns seconds. 0 selects the default, and a negative value means none.
double leeway(const json::object& config, std::string_view name,
              nanoseconds usual) {
  const nanoseconds given{integer_of(config, name)};
  return std::chrono::duration<double>(given == 0ns ? usual
                                                    : std::max(given, 0ns))
      .count();
}

void check_times(const call& c, const json::object& config,
                 const json::object& claims) {
  const auto moment = [&](std::string_view name) {
    const auto* one = claims.if_contains(name);
    return one && one->is_number() ? one->to_number<double>() : 0.0;
  };
  // A missing start or end of validity is derived from the other one.
  auto from = moment("nbf") != 0 ? moment("nbf") : moment("iat");
  auto until = moment("exp");
  if (until == 0)
    until = from + leeway(config, "ExpirationLeeway", 150s);
  if (from == 0)
    from = until - leeway(config, "NotBeforeLeeway", 150s);
  const auto now =
      std::chrono::duration<double>(c.now.time_since_epoch()).count();
  const auto skew = leeway(config, "ClockSkewLeeway", 1min);
  if (now - skew > until)
    deny("the token is expired (exp)");
  if (now + skew < from)
    deny("the token is not valid yet (nbf)");
}

void check_parties(const json::object& config, const json::object& claims) {
  auto issuer = string_at(config, "BoundIssuer");
  if (issuer.empty())
    issuer = string_at(config, "OIDCDiscoveryURL");
  if (!issuer.empty() && issuer != string_at(claims, "iss"))
    deny("the token's issuer (iss) does not match BoundIssuer");
  auto meant = strings_at(claims, "aud");
  if (auto one = string_at(claims, "aud"); !one.empty())
    meant.push_back(std::move(one));
  const auto bound = strings_at(config, "BoundAudiences");
  if ((!meant.empty() || !bound.empty())
      && std::ranges::find_first_of(meant, bound) == meant.end())
    deny("the token's audience (aud) does not match BoundAudiences");
}

reply after_download(std::string url, const keys_handler& then) {
  return {.effect = download{std::move(url)},
          .then = [then](call& next, const outcome& body) {
            if (body.code != errc::ok)
              refuse(500, "error fetching keys: " + body.message);
            return then(next, body.data);
          }};
}

} // namespace

json::object read_jwt_config(const json::value& input) {
  auto out =
      without_empty(read_object(input, config_fields, "Invalid Auth Method: "));
  if (out.count("JWTValidationPubKeys") + out.count("JWKSURL")
          + out.count("OIDCDiscoveryURL")
      != 1)
    invalid(
        R"(exactly one of 'JWTValidationPubKeys', 'JWKSURL', or 'OIDCDiscoveryURL' must be set for type "jwt")");
  if (out.contains("JWKSCACert"))
    invalid(
        "JWKSCACert is not supported; add the CA to the system's trust store");
  for (const auto* name : {"JWKSURL", "OIDCDiscoveryURL"})
    if (out.contains(name) && !parse_http_url(string_at(out, name)))
      invalid(std::string(name) + " is not an http or https URL");
  for (const auto& pem : strings_at(out, "JWTValidationPubKeys"))
    read_key(pem);
  for (const auto& name : strings_at(out, "JWTSupportedAlgs"))
    if (!oidc::algorithm_of(name))
      invalid("supported algorithms are RS256, ES256 and EdDSA, not "
              + quote(name));
  return out;
}

reply with_keys(call& c, const json::object& config, const keys_handler& then) {
  if (config.contains("JWTValidationPubKeys"))
    return then(c, {});
  auto issuer = string_at(config, "OIDCDiscoveryURL");
  if (issuer.empty())
    return after_download(string_at(config, "JWKSURL"), then);
  issuer.erase(issuer.find_last_not_of('/') + 1);
  return after_download(issuer + "/.well-known/openid-configuration",
                        [then](call&, std::string_view metadata) {
                          return after_download(
                              string_at(parse_object(metadata), "jwks_uri"),
                              then);
                        });
}

json::object verified_claims(const call& c, const json::object& config,
                             std::string_view fetched_keys,
                             std::string_view jwt) {
  jwt = common::trim(jwt);
  if (std::ranges::count(jwt, '.') != 2)
    deny("the bearer token is not a valid JWT");
  const auto part = [](std::string_view text) {
    return decode(base64::url, text).value_or("");
  };
  const auto text = jwt.substr(0, jwt.rfind('.'));
  const auto head = text.substr(0, text.find('.'));
  const auto signature = part(jwt.substr(text.size() + 1));
  if (std::ranges::none_of(
          keys_for(config, parse_object(part(head)), fetched_keys),
          [&](const auto& key) { return key.has_signed(text, signature); }))
    deny("the token's signature does not match any key of the auth method");
  auto claims = parse_object(part(text.substr(head.size() + 1)));
  check_times(c, config, claims);
  check_parties(config, claims);
  return claims;
}

} // namespace muster::consul::v1
