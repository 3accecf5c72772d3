#include "actors/support/tls/join_token.hpp"

#include <chrono>
#include <cstdint>

#include "actors/core/base/hex.hpp"
#include "actors/core/base/text.hpp"
#include "actors/support/crypto/primitives.hpp"

namespace muster::tls {

namespace {

constexpr std::string_view temporary_prefix = "muster-join.";
constexpr std::string_view shared_identity = "muster-shared";
/// A recorded handshake allows offline guessing, so short secrets are refused.
constexpr std::size_t token_chars_min = 20;
constexpr std::size_t signature_bytes = 16;

std::string secret_of_token(std::string_view token) {
  return crypto::hmac(EVP_sha256(), token, "muster join key");
}

std::string signed_token(std::string_view authority,
                         std::string_view identity) {
  return std::string(identity) + '.'
         + to_hex(crypto::hmac(EVP_sha256(), authority, identity)
                      .substr(0, signature_bytes));
}

std::optional<wall_time> expiry_of(std::string_view identity) {
  if (!identity.starts_with(temporary_prefix))
    return std::nullopt;
  const auto seconds =
      parse_number<std::uint32_t>(identity.substr(temporary_prefix.size()));
  if (!seconds)
    return std::nullopt;
  return wall_time{std::chrono::seconds{*seconds}};
}

} // namespace

result<join_key> parse_join_token(std::string_view token) {
  if (token.starts_with(temporary_prefix)) {
    const auto identity = token.substr(0, token.rfind('.'));
    const auto expires = expiry_of(identity);
    if (!expires || token.size() != identity.size() + 1 + (2 * signature_bytes))
      return fail(errc::invalid_argument,
                  "the token is incomplete or damaged; copy it again");
    return join_key{std::string(identity), secret_of_token(token), expires};
  }
  if (token.size() < token_chars_min)
    return fail(errc::invalid_argument,
                "the token must have at least "
                    + std::to_string(token_chars_min)
                    + " characters; generate one with 'openssl rand -hex 16'");
  return join_key{std::string(shared_identity), secret_of_token(token)};
}

std::string create_join_token(std::string_view authority, wall_time expires) {
  const auto seconds =
      std::chrono::ceil<std::chrono::seconds>(expires.time_since_epoch());
  return signed_token(authority, std::string(temporary_prefix)
                                     + std::to_string(seconds.count()));
}

result<std::string> expected_join_secret(std::string_view identity,
                                         const std::optional<join_key>& shared,
                                         std::string_view authority,
                                         wall_time now) {
  if (identity == shared_identity && shared && !shared->expires)
    return shared->secret;
  const auto expires = expiry_of(identity);
  if (!expires || authority.empty())
    return fail(errc::permission_denied,
                "it has a join token that this node does not know");
  if (*expires <= now)
    return fail(errc::permission_denied, "its join token has expired");
  return secret_of_token(signed_token(authority, identity));
}

} // namespace muster::tls
