#include "actors/support/accounts/oidc/pending_log_in.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>

#include <openssl/crypto.h>
#include <openssl/evp.h>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/invariant.hpp"
#include "actors/support/accounts/random.hpp"

namespace muster::oidc {

namespace {

constexpr std::size_t key_bytes = 32;
constexpr std::size_t iv_bytes = 12;
constexpr std::size_t tag_bytes = 16;
constexpr std::size_t time_bytes = 8;
/// The length of 32 random bytes in base64, and the minimum for a verifier.
constexpr std::size_t drawn_chars = 43;
constexpr std::size_t plain_bytes = time_bytes + 3 * drawn_chars;

template <std::size_t Size>
std::string draw() {
  std::array<unsigned char, Size> bytes{};
  accounts::fill_random(bytes);
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

const unsigned char* bytes_of(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

unsigned char* bytes_in(std::string& text) {
  return reinterpret_cast<unsigned char*>(text.data());
}

struct free_context {
  void operator()(EVP_CIPHER_CTX* what) const { EVP_CIPHER_CTX_free(what); }
};
using cipher = std::unique_ptr<EVP_CIPHER_CTX, free_context>;

/// Sets up AES-256-GCM for encryption or decryption.
cipher start(bool encrypt, std::string_view key, std::string_view iv,
             std::string_view provider) {
  MUSTER_INVARIANT(key.size() == key_bytes, "keys have 32 bytes");
  cipher out{EVP_CIPHER_CTX_new()};
  int written = 0;
  MUSTER_INVARIANT(
      out
          && EVP_CipherInit_ex(out.get(), EVP_aes_256_gcm(), nullptr,
                               bytes_of(key), bytes_of(iv), encrypt ? 1 : 0)
                 == 1
          && EVP_CipherUpdate(out.get(), nullptr, &written, bytes_of(provider),
                              static_cast<int>(provider.size()))
                 == 1,
      "OpenSSL has AES-256-GCM");
  return out;
}

std::string to_bytes(const pending_log_in& what) {
  auto seconds =
      static_cast<std::uint64_t>(what.begun.time_since_epoch().count());
  std::string out(time_bytes, '\0');
  for (std::size_t i = time_bytes; i > 0; seconds >>= 8U)
    out[--i] = static_cast<char>(seconds & 0xFFU);
  return out + what.state + what.nonce + what.verifier;
}

pending_log_in from_bytes(std::string_view text) {
  std::uint64_t seconds = 0;
  for (const char c : text.substr(0, time_bytes))
    seconds = seconds << 8U | static_cast<unsigned char>(c);
  const auto part = [&](std::size_t number) {
    return std::string(
        text.substr(time_bytes + number * drawn_chars, drawn_chars));
  };
  return {.begun = std::chrono::sys_seconds{std::chrono::seconds{
              static_cast<std::int64_t>(seconds)}},
          .state = part(0),
          .nonce = part(1),
          .verifier = part(2)};
}

/// Returns nullopt if authentication fails.
std::optional<std::string> decrypt(std::string_view sealed,
                                   std::string_view key,
                                   std::string_view provider) {
  const auto iv = sealed.substr(0, iv_bytes);
  const auto hidden = sealed.substr(iv_bytes, plain_bytes);
  std::string tag(sealed.substr(iv_bytes + plain_bytes));
  const auto with = start(false, key, iv, provider);
  std::string out(plain_bytes, '\0');
  int written = 0;
  const bool is_ours =
      EVP_CipherUpdate(with.get(), bytes_in(out), &written, bytes_of(hidden),
                       static_cast<int>(hidden.size()))
          == 1
      && EVP_CIPHER_CTX_ctrl(with.get(), EVP_CTRL_GCM_SET_TAG, tag_bytes,
                             tag.data())
             == 1
      && EVP_CipherFinal_ex(with.get(), nullptr, &written) == 1;
  return is_ours ? std::optional(std::move(out)) : std::nullopt;
}

} // namespace

pending_log_in pending_log_in::begin(wall_time now) {
  const auto drawn = [] { return encode(base64::url, draw<32>()); };
  return {.begun = std::chrono::floor<std::chrono::seconds>(now),
          .state = drawn(),
          .nonce = drawn(),
          .verifier = drawn()};
}

std::string seal(const pending_log_in& what, std::string_view key,
                 std::string_view provider) {
  const auto plain = to_bytes(what);
  MUSTER_INVARIANT(plain.size() == plain_bytes,
                   "a pending login has random values of the expected size");
  const auto iv = draw<iv_bytes>();
  const auto with = start(true, key, iv, provider);
  std::string hidden(plain_bytes, '\0');
  std::string tag(tag_bytes, '\0');
  int written = 0;
  MUSTER_INVARIANT(EVP_CipherUpdate(with.get(), bytes_in(hidden), &written,
                                    bytes_of(plain),
                                    static_cast<int>(plain.size()))
                           == 1
                       && EVP_CipherFinal_ex(with.get(), nullptr, &written) == 1
                       && EVP_CIPHER_CTX_ctrl(with.get(), EVP_CTRL_GCM_GET_TAG,
                                              tag_bytes, tag.data())
                              == 1,
                   "OpenSSL has AES-256-GCM");
  return encode(base64::url, iv + hidden + tag);
}

result<pending_log_in> unseal(std::string_view text,
                              std::span<const std::string> keys,
                              std::string_view provider, wall_time now) {
  constexpr auto sealed_bytes = iv_bytes + plain_bytes + tag_bytes;
  constexpr auto sealed_chars = (sealed_bytes * 4 + 2) / 3;
  const auto sealed =
      text.size() == sealed_chars ? decode(base64::url, text) : std::nullopt;
  if (!sealed || sealed->size() != sealed_bytes)
    return fail(errc::unauthenticated,
                "the browser sent no valid login cookie");
  for (const auto& key : keys)
    if (const auto plain = decrypt(*sealed, key, provider)) {
      auto out = from_bytes(*plain);
      if (now - out.begun > log_in_time)
        return fail(errc::unauthenticated, "the login took too long");
      return out;
    }
  return fail(errc::unauthenticated,
              "the login cookie was not issued by this cluster");
}

bool is_same(std::string_view a, std::string_view b) noexcept {
  return a.size() == b.size()
         && CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

} // namespace muster::oidc
