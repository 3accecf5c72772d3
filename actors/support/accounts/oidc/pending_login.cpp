#include "actors/support/accounts/oidc/pending_login.hpp"

#include <cstddef>
#include <cstdint>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/invariant.hpp"
#include "actors/support/accounts/random.hpp"
#include "actors/support/crypto/aes_gcm.hpp"

namespace muster::oidc {

namespace {

using crypto::aes_gcm;

constexpr auto iv_bytes = aes_gcm::nonce_bytes;
constexpr std::size_t time_bytes = 8;
/// The length of 32 random bytes in base64, and the minimum for a verifier.
constexpr std::size_t drawn_chars = 43;
constexpr std::size_t plain_bytes = time_bytes + 3 * drawn_chars;
constexpr auto sealed_bytes = iv_bytes + plain_bytes + aes_gcm::tag_bytes;

std::string to_bytes(const pending_login& what) {
  auto seconds =
      static_cast<std::uint64_t>(what.begun.time_since_epoch().count());
  std::string out(time_bytes, '\0');
  for (std::size_t i = time_bytes; i > 0; seconds >>= 8U)
    out[--i] = static_cast<char>(seconds & 0xFFU);
  return out + what.state + what.nonce + what.verifier;
}

pending_login from_bytes(std::string_view text) {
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

} // namespace

pending_login pending_login::begin(wall_time now) {
  const auto drawn = [] {
    return encode(base64::url, accounts::random_bytes(32));
  };
  return {.begun = std::chrono::floor<std::chrono::seconds>(now),
          .state = drawn(),
          .nonce = drawn(),
          .verifier = drawn()};
}

std::string seal(const pending_login& login, std::string_view key,
                 std::string_view provider) {
  const auto plain = to_bytes(login);
  MUSTER_INVARIANT(plain.size() == plain_bytes,
                   "a pending login has random values of the expected size");
  auto sealed = accounts::random_bytes(iv_bytes);
  aes_gcm cipher(aes_gcm::encryption, key, sealed, provider);
  sealed.resize(sealed_bytes);
  cipher.encrypt(plain, sealed.data() + iv_bytes);
  return encode(base64::url, sealed);
}

result<pending_login> unseal(std::string_view text,
                             std::span<const std::string> keys,
                             std::string_view provider, wall_time now) {
  constexpr auto sealed_chars = (sealed_bytes * 4 + 2) / 3;
  const auto sealed =
      text.size() == sealed_chars ? decode(base64::url, text) : std::nullopt;
  if (!sealed || sealed->size() != sealed_bytes)
    return fail(errc::unauthenticated,
                "the browser sent no valid login cookie");
  std::string plain(plain_bytes, '\0');
  for (const auto& key : keys)
    if (aes_gcm(aes_gcm::decryption, key, sealed->substr(0, iv_bytes), provider)
            .decrypt(sealed->substr(iv_bytes), plain.data())) {
      auto out = from_bytes(plain);
      if (now - out.begun > log_in_time)
        return fail(errc::unauthenticated, "the login took too long");
      return out;
    }
  return fail(errc::unauthenticated,
              "the login cookie was not issued by this cluster");
}

} // namespace muster::oidc
