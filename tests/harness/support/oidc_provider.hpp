#pragma once

#include <array>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/json.hpp>
#include <doctest/doctest.h>
#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/ecdsa.h>
#include <openssl/evp.h>
#include <openssl/rsa.h>
#include <openssl/sha.h>

#include "actors/core/base/base64.hpp"
#include "actors/support/accounts/oidc/provider.hpp"

/// An OpenID Connect provider in memory.
namespace muster::test {

inline std::string base64url(std::string_view bytes) {
  return encode(base64::url, bytes);
}

/// A key pair that signs ID tokens.
class oidc_key {
public:
  explicit oidc_key(oidc::algorithm how, std::string id = "one",
                    std::size_t rsa_bits = 2048)
      : how_(how), id_(std::move(id)),
        key_(make(how, rsa_bits), EVP_PKEY_free) {
    REQUIRE(key_);
  }

  /// The public half, as providers publish it.
  boost::json::object jwk() const {
    boost::json::object out{{"kid", id_}, {"use", "sig"}};
    switch (how_) {
    case oidc::algorithm::rs256:
      out["kty"] = "RSA";
      out["n"] = base64url(number(OSSL_PKEY_PARAM_RSA_N, 0));
      out["e"] = base64url(number(OSSL_PKEY_PARAM_RSA_E, 0));
      break;
    case oidc::algorithm::es256:
      out["kty"] = "EC";
      out["crv"] = "P-256";
      out["x"] = base64url(number(OSSL_PKEY_PARAM_EC_PUB_X, 32));
      out["y"] = base64url(number(OSSL_PKEY_PARAM_EC_PUB_Y, 32));
      break;
    case oidc::algorithm::eddsa: {
      std::string point(32, '\0');
      std::size_t size = point.size();
      EVP_PKEY_get_raw_public_key(
          key_.get(), reinterpret_cast<unsigned char*>(point.data()), &size);
      out["kty"] = "OKP";
      out["crv"] = "Ed25519";
      out["x"] = base64url(point);
    }
    }
    return out;
  }

  /// What tokens signed by it begin with.
  boost::json::object head() const {
    constexpr std::array names{"RS256", "ES256", "EdDSA"};
    return {{"alg", names.at(static_cast<std::size_t>(how_))}, {"kid", id_}};
  }
  std::string token(const boost::json::object& claims) const {
    return token(claims, head());
  }
  std::string token(const boost::json::object& claims,
                    const boost::json::object& with_head) const {
    const auto text =
        base64url(serialize(with_head)) + '.' + base64url(serialize(claims));
    return text + '.' + base64url(sign(text));
  }

private:
  static EVP_PKEY* make(oidc::algorithm how, std::size_t rsa_bits) {
    switch (how) {
    case oidc::algorithm::rs256:
      return EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", rsa_bits);
    case oidc::algorithm::es256:
      return EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256");
    case oidc::algorithm::eddsa:
      break;
    }
    return EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519");
  }

  static std::string bytes_of(const BIGNUM* what, int size) {
    std::string out(
        static_cast<std::size_t>(std::max(size, BN_num_bytes(what))), '\0');
    BN_bn2binpad(what, reinterpret_cast<unsigned char*>(out.data()),
                 static_cast<int>(out.size()));
    return out;
  }

  std::string number(const char* name, int size) const {
    BIGNUM* what = nullptr;
    REQUIRE(EVP_PKEY_get_bn_param(key_.get(), name, &what) == 1);
    auto out = bytes_of(what, size);
    BN_free(what);
    return out;
  }

  std::string sign(std::string_view text) const {
    std::array<unsigned char, 1024> out{};
    auto size = out.size();
    const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> with{
        EVP_MD_CTX_new(), &EVP_MD_CTX_free};
    REQUIRE(EVP_DigestSignInit(with.get(), nullptr,
                               how_ == oidc::algorithm::eddsa ? nullptr
                                                              : EVP_sha256(),
                               nullptr, key_.get())
            == 1);
    REQUIRE(EVP_DigestSign(with.get(), out.data(), &size,
                           reinterpret_cast<const unsigned char*>(text.data()),
                           text.size())
            == 1);
    if (how_ != oidc::algorithm::es256)
      return {reinterpret_cast<const char*>(out.data()), size};
    const auto* der = out.data();
    const std::unique_ptr<ECDSA_SIG, decltype(&ECDSA_SIG_free)> both{
        d2i_ECDSA_SIG(nullptr, &der, static_cast<long>(size)), &ECDSA_SIG_free};
    return bytes_of(ECDSA_SIG_get0_r(both.get()), 32)
           + bytes_of(ECDSA_SIG_get0_s(both.get()), 32);
  }

  oidc::algorithm how_;
  std::string id_;
  std::shared_ptr<EVP_PKEY> key_;
};

inline oidc_settings oidc_test_settings() {
  oidc_settings out;
  out.issuer = "https://login.test/main";
  out.name = "corp";
  out.client_id = "muster";
  out.client_secret.text = "hush";
  out.redirect_uri = "https://muster.test/nacos/v3/auth/oauth/callback/corp";
  return out;
}

inline oidc::configuration checked(oidc_settings what) {
  auto out = oidc::check(std::move(what));
  REQUIRE_MESSAGE(out.has_value(), out.error().message);
  return std::move(*out);
}

/// What stands behind the question mark, decoded.
inline std::map<std::string, std::string> fields_of(std::string_view form) {
  std::map<std::string, std::string> out;
  form.remove_prefix(form.find('?') + 1); // none: nothing
  while (!form.empty()) {
    const auto one = form.substr(0, form.find('&'));
    const auto equal = one.find('=');
    std::string value;
    for (auto i = equal + 1; i < one.size(); ++i)
      if (one[i] == '%') {
        value += static_cast<char>(
            std::stoi(std::string(one.substr(i + 1, 2)), nullptr, 16));
        i += 2;
      } else {
        value += one[i];
      }
    out.emplace(one.substr(0, equal), value);
    form.remove_prefix(std::min(one.size() + 1, form.size()));
  }
  return out;
}

/// Logs in whoever comes, and gives out each code once. Used by one thread at a
/// time.
class oidc_provider {
public:
  explicit oidc_provider(const clock& time = system_clock()) : time_(time) {}

  result<oidc::provider_response> operator()(const oidc::http_request& what) {
    asked.push_back(what);
    if (is_down)
      return fail(errc::unavailable, "login.test:443: Connection refused");
    const auto& path = what.to.path;
    if (path == "/main/.well-known/openid-configuration")
      return oidc::provider_response{200, serialize(metadata)};
    if (path == "/jwks") {
      boost::json::array all;
      for (const auto& key : keys)
        all.push_back(key.jwk());
      return oidc::provider_response{
          200, serialize(boost::json::object{{"keys", all}})};
    }
    REQUIRE(path == "/token");
    return change(fields_of(what.body));
  }
  std::size_t times_asked(std::string_view path) const {
    std::size_t out = 0;
    for (const auto& one : asked)
      out += one.to.path == path ? 1 : 0;
    return out;
  }

  /// Somebody logs in; what the browser brings back.
  oidc::callback visit(const std::string& location) {
    auto fields = fields_of(location);
    auto code = "code-" + std::to_string(++codes_);
    oidc::callback out{
        .state = fields["state"], .code = code, .error = {}, .issuer = {}};
    begun_[code] = std::move(fields);
    return out;
  }

  boost::json::object metadata{
      {"issuer", "https://login.test/main"},
      {"authorization_endpoint", "https://login.test/auth"},
      {"token_endpoint", "https://login.test/token"},
      {"jwks_uri", "https://login.test/jwks"}};
  std::vector<oidc_key> keys{oidc_key(oidc::algorithm::es256)};
  boost::json::object claims{{"sub", "ann"}}; ///< beside the usual ones
  std::vector<oidc::http_request> asked;
  bool is_down = false;

private:
  oidc::provider_response change(std::map<std::string, std::string> form) {
    const auto begun = begun_.extract(form["code"]);
    const auto& proof = form["code_verifier"];
    std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
    SHA256(reinterpret_cast<const unsigned char*>(proof.data()), proof.size(),
           digest.data());
    if (begun.empty()
        || begun.mapped()["code_challenge"]
               != base64url({reinterpret_cast<const char*>(digest.data()),
                             digest.size()}))
      return {400, R"({"error":"invalid_grant"})"};
    const auto now = std::chrono::floor<std::chrono::seconds>(time_.wall())
                         .time_since_epoch()
                         .count();
    auto all = boost::json::object{{"iss", "https://login.test/main"},
                                   {"aud", "muster"},
                                   {"iat", now},
                                   {"exp", now + 300},
                                   {"nonce", begun.mapped()["nonce"]}};
    for (const auto& [name, value] : claims)
      all[name] = value;
    return {200,
            serialize(boost::json::object{
                {"access_token", "x"}, {"id_token", keys.front().token(all)}})};
  }

  const clock& time_;
  int codes_ = 0;
  std::map<std::string, std::map<std::string, std::string>> begun_;
};

} // namespace muster::test
