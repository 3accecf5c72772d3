#include "actors/support/accounts/signing_key.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include <openssl/evp.h>
#include <openssl/kdf.h>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/invariant.hpp"
#include "actors/support/accounts/random.hpp"
#include "actors/support/accounts/sha256.hpp"
#include "actors/support/crypto/primitives.hpp"

namespace muster::accounts {

namespace {

constexpr std::size_t bytes_min = 32;

/// SHA-256 digests of publicly known keys, in base64.
constexpr std::array<std::string_view, 6> known{
    // The default of Nacos and its images before 2.2.0.1, both used as is and
    // base64-encoded first.
    "7qKm6zOqf46Zgzc9AohmTL0iGUQp4TdEVpwXZHmiwrk=",
    "wHeZwY2LgO7ZU2eSF3BDAAiiF8Yh+nt2X+1Rbwj8f5E=",
    // Nacos' manual, and the examples of nacos-docker.
    "PP7na4XbJHsyFVIbouRrfLROGpQPy9Kr2c7qhK1igsM=",
    // The sample of nacos-k8s.
    "l8CmI/fcqr6onhQMV8pMxfzNofCeuHPFdr/HjkaiPsY=",
    // Batata's settings, and its sample for containers.
    "nJbO1503tm/RT7A7MG54a92M5FUFb2xQZS0edx9uQrE=",
    "wpkXcFBZQoNxO+Hy2avHAUYWeo5PkppNZm4ylsHQGgs=",
};

bool is_known(std::string_view key) {
  return std::ranges::count(known, encode(base64::plain, sha256(key))) != 0;
}

/// Strips the characters that Nacos ignores at both ends. Returns "" if the
/// padding is wrong.
std::string_view letters_of(std::string_view text) {
  const auto counts = [](char c) {
    return c == '=' || is_letter(base64::plain, c);
  };
  while (!text.empty() && !counts(text.front()))
    text.remove_prefix(1);
  while (!text.empty() && !counts(text.back()))
    text.remove_suffix(1);
  const auto whole = text.size();
  while (text.ends_with('='))
    text.remove_suffix(1);
  const auto filling = whole - text.size();
  return filling == 0 || (filling < 3 && whole % 4 == 0) ? text
                                                         : std::string_view{};
}

std::unexpected<error> wrong(std::string_view setting,
                             const std::string& what) {
  return fail(errc::failed_precondition,
              std::string(setting) + ": " + what
                  + "; generate a key with `openssl rand -base64 32`");
}

const EVP_MD* digest_of(signature how) {
  switch (how) {
  case signature::hs256:
    return EVP_sha256();
  case signature::hs384:
    return EVP_sha384();
  case signature::hs512:
    break;
  }
  return EVP_sha512();
}

} // namespace

result<signing_key> signing_key::read(std::string_view setting,
                                      std::string_view text) {
  auto bytes = decode(base64::plain, letters_of(text));
  if (!bytes || bytes->empty())
    return wrong(setting, "the key is not valid base64");
  if (bytes->size() < bytes_min)
    return wrong(setting,
                 "the key has " + std::to_string(bytes->size())
                     + " bytes when decoded, but at least 32 are required");
  if (is_known(*bytes))
    return wrong(
        setting,
        "the key is a publicly known example, so anyone could forge tokens");
  return signing_key(std::move(*bytes));
}

std::string signing_key::generate() {
  return encode(base64::plain, random_bytes(bytes_min));
}

signature signing_key::usual() const noexcept {
  return allows(signature::hs512)   ? signature::hs512
         : allows(signature::hs384) ? signature::hs384
                                    : signature::hs256;
}

bool signing_key::allows(signature how) const noexcept {
  return bytes_.size() >= 32 + std::size_t{16} * static_cast<unsigned>(how);
}

std::string signing_key::sign(signature how, std::string_view text) const {
  return encode(base64::url, crypto::hmac(digest_of(how), bytes_, text));
}

std::string signing_key::derive(std::string_view purpose) const {
  using context = std::unique_ptr<EVP_PKEY_CTX, decltype(&EVP_PKEY_CTX_free)>;
  const context with{EVP_PKEY_CTX_new_id(EVP_PKEY_HKDF, nullptr),
                     &EVP_PKEY_CTX_free};
  std::string out(bytes_min, '\0');
  std::size_t size = out.size();
  MUSTER_INVARIANT(
      with && EVP_PKEY_derive_init(with.get()) == 1
          && EVP_PKEY_CTX_set_hkdf_md(with.get(), EVP_sha256()) == 1
          && EVP_PKEY_CTX_set1_hkdf_key(with.get(), crypto::bytes_of(bytes_),
                                        static_cast<int>(bytes_.size()))
                 == 1
          && EVP_PKEY_CTX_add1_hkdf_info(with.get(), crypto::bytes_of(purpose),
                                         static_cast<int>(purpose.size()))
                 == 1
          && EVP_PKEY_derive(with.get(),
                             reinterpret_cast<unsigned char*>(out.data()),
                             &size)
                 == 1,
      "OpenSSL has HKDF");
  return out;
}

} // namespace muster::accounts
