#include "actors/support/accounts/oidc/key_set.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

#include <boost/json/parse.hpp>
#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/ecdsa.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/param_build.h>

#include "actors/core/base/base64.hpp"
#include "actors/support/accounts/oidc/member_text.hpp"
#include "actors/support/crypto/primitives.hpp"
#include "actors/support/tls/certificates.hpp"

namespace muster::oidc {

namespace {

namespace json = boost::json;

constexpr int rsa_bits_min = 2048;   // RFC 7518, section 3.3
constexpr std::size_t ec_bytes = 32; ///< one coordinate; half a signature
constexpr std::size_t keys_max = 100;

constexpr std::array<std::pair<std::string_view, algorithm>, 4> names{
    {{"RS256", algorithm::rs256},
     {"ES256", algorithm::es256},
     {"EdDSA", algorithm::eddsa},
     {"Ed25519", algorithm::eddsa}}}; // RFC 9864

using crypto::bytes_of;
using tls::freed_by;
using big_number = std::unique_ptr<BIGNUM, freed_by<BN_free>>;
using parameter_builder =
    std::unique_ptr<OSSL_PARAM_BLD, freed_by<OSSL_PARAM_BLD_free>>;
using parameters = std::unique_ptr<OSSL_PARAM, freed_by<OSSL_PARAM_free>>;
using key_context = std::unique_ptr<EVP_PKEY_CTX, freed_by<EVP_PKEY_CTX_free>>;
using digest_context = std::unique_ptr<EVP_MD_CTX, freed_by<EVP_MD_CTX_free>>;
using key_ptr = std::shared_ptr<EVP_PKEY>;

big_number number_of(std::string_view bytes) {
  return big_number{
      BN_bin2bn(bytes_of(bytes), static_cast<int>(bytes.size()), nullptr)};
}

/// Decodes a field of a key. Returns "" if it is missing.
std::string decoded_member(const json::object& key, std::string_view name) {
  return decode(base64::url, member_text(key, name)).value_or(std::string{});
}

key_ptr make_key(const char* kind, OSSL_PARAM_BLD* from) {
  const parameters all{OSSL_PARAM_BLD_to_param(from)};
  const key_context maker{EVP_PKEY_CTX_new_from_name(nullptr, kind, nullptr)};
  EVP_PKEY* made = nullptr;
  if (!all || !maker || EVP_PKEY_fromdata_init(maker.get()) != 1
      || EVP_PKEY_fromdata(maker.get(), &made, EVP_PKEY_PUBLIC_KEY, all.get())
             != 1)
    return nullptr;
  return {made, EVP_PKEY_free};
}

key_ptr rsa_key(const json::object& in) {
  const auto modulus = number_of(decoded_member(in, "n"));
  const auto exponent = number_of(decoded_member(in, "e"));
  const parameter_builder all{OSSL_PARAM_BLD_new()};
  if (!modulus || !exponent || !all || BN_num_bits(modulus.get()) < rsa_bits_min
      || BN_is_odd(exponent.get()) != 1 || BN_is_one(exponent.get()) == 1
      || OSSL_PARAM_BLD_push_BN(all.get(), OSSL_PKEY_PARAM_RSA_N, modulus.get())
             != 1
      || OSSL_PARAM_BLD_push_BN(all.get(), OSSL_PKEY_PARAM_RSA_E,
                                exponent.get())
             != 1)
    return nullptr;
  return make_key("RSA", all.get());
}

key_ptr ec_key(const json::object& in) {
  const auto x = decoded_member(in, "x");
  const auto y = decoded_member(in, "y");
  if (member_text(in, "crv") != "P-256" || x.size() != ec_bytes
      || y.size() != ec_bytes)
    return nullptr;
  const auto point = '\x04' + x + y; // not compressed
  const parameter_builder all{OSSL_PARAM_BLD_new()};
  if (!all
      || OSSL_PARAM_BLD_push_utf8_string(all.get(), OSSL_PKEY_PARAM_GROUP_NAME,
                                         "prime256v1", 0)
             != 1
      || OSSL_PARAM_BLD_push_octet_string(all.get(), OSSL_PKEY_PARAM_PUB_KEY,
                                          point.data(), point.size())
             != 1)
    return nullptr;
  return make_key("EC", all.get());
}

key_ptr ed25519_key(const json::object& in) {
  const auto x = decoded_member(in, "x");
  if (member_text(in, "crv") != "Ed25519")
    return nullptr;
  return {EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nullptr, bytes_of(x),
                                      x.size()),
          EVP_PKEY_free};
}

/// Returns nullopt unless the key can sign ID tokens.
std::optional<public_key> read_key(const json::object& in) {
  struct kind {
    std::string_view name;
    algorithm how;
    key_ptr (*make)(const json::object&);
  };
  static constexpr std::array<kind, 3> kinds{
      {{"RSA", algorithm::rs256, &rsa_key},
       {"EC", algorithm::es256, &ec_key},
       {"OKP", algorithm::eddsa, &ed25519_key}}};
  const auto found =
      std::ranges::find(kinds, member_text(in, "kty"), &kind::name);
  const auto use = member_text(in, "use");
  const auto told = member_text(in, "alg");
  if (found == kinds.end() || (!use.empty() && use != "sig")
      || (!told.empty() && algorithm_of(told) != found->how))
    return std::nullopt;
  auto key = found->make(in);
  if (!key)
    return std::nullopt;
  return public_key{std::string(member_text(in, "kid")), found->how,
                    std::move(key)};
}

/// Converts an ECDSA signature from two concatenated numbers, as in tokens, to
/// the DER that OpenSSL needs. Returns "" if it is malformed.
std::string der_of(std::string_view signature) {
  using pair = std::unique_ptr<ECDSA_SIG, freed_by<ECDSA_SIG_free>>;
  if (signature.size() != 2 * ec_bytes)
    return {};
  const pair both{ECDSA_SIG_new()};
  auto r = number_of(signature.substr(0, ec_bytes));
  auto s = number_of(signature.substr(ec_bytes));
  if (!both || !r || !s || ECDSA_SIG_set0(both.get(), r.get(), s.get()) != 1)
    return {};
  // The pair owns them now.
  static_cast<void>(r.release());
  static_cast<void>(s.release());
  const auto size = i2d_ECDSA_SIG(both.get(), nullptr);
  std::string out(size > 0 ? static_cast<std::size_t>(size) : 0, '\0');
  auto* to = reinterpret_cast<unsigned char*>(out.data());
  return size > 0 && i2d_ECDSA_SIG(both.get(), &to) == size ? out
                                                            : std::string{};
}

} // namespace

std::optional<algorithm> algorithm_of(std::string_view name) noexcept {
  const auto* const found =
      std::ranges::find(names, name, &decltype(names)::value_type::first);
  return found == names.end() ? std::nullopt : std::optional(found->second);
}

bool public_key::has_signed(std::string_view text,
                            std::string_view signature) const {
  const auto der = how == algorithm::es256 ? der_of(signature) : std::string{};
  const auto shown =
      how == algorithm::es256 ? std::string_view(der) : signature;
  const auto* digest = how == algorithm::eddsa ? nullptr : EVP_sha256();
  const digest_context with{EVP_MD_CTX_new()};
  const bool is_correct =
      with && !shown.empty()
      && EVP_DigestVerifyInit(with.get(), nullptr, digest, nullptr, key.get())
             == 1
      && EVP_DigestVerify(with.get(), bytes_of(shown), shown.size(),
                          bytes_of(text), text.size())
             == 1;
  ERR_clear_error();
  return is_correct;
}

result<key_set> key_set::read(std::string_view text) {
  boost::system::error_code broken;
  const auto parsed = json::parse(text, broken);
  const auto* all = !broken && parsed.is_object()
                        ? parsed.get_object().if_contains("keys")
                        : nullptr;
  if (!all || !all->is_array() || all->get_array().size() > keys_max)
    return fail(errc::unavailable,
                "the provider's jwks_uri did not return a valid key set");
  key_set out;
  for (const auto& each : all->get_array())
    if (const auto* key = each.if_object())
      if (auto read = read_key(*key))
        out.keys_.push_back(std::move(*read));
  ERR_clear_error();
  return out;
}

const public_key* key_set::find(algorithm how,
                                std::string_view id) const noexcept {
  const public_key* found = nullptr;
  for (const auto& each : keys_) {
    if (each.how != how)
      continue;
    if (!id.empty()) {
      if (each.id == id)
        return &each;
    } else if (std::exchange(found, &each)) {
      return nullptr; // ambiguous
    }
  }
  return found;
}

} // namespace muster::oidc
