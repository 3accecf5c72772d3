#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <openssl/types.h>

#include "actors/core/base/result.hpp"

/// The JSON Web Key Set (RFC 7517) that verifies OpenID Connect ID tokens.
namespace muster::oidc {

/// The supported signature algorithms. Each key has exactly one, so that a
/// token cannot choose it (RFC 8725, section 3.1).
enum class algorithm : std::uint8_t { rs256, es256, eddsa };

std::optional<algorithm> algorithm_of(std::string_view name) noexcept;

/// A public key. It is immutable and can be used on any thread.
struct public_key {
  std::string id; ///< `kid`; may be empty
  algorithm how = algorithm::rs256;
  std::shared_ptr<EVP_PKEY> key;

  /// `signature` is the token's signature after base64 decoding.
  bool has_signed(std::string_view text, std::string_view signature) const;
};

/// A provider's public keys. It is immutable and can be used on any thread.
class key_set {
public:
  /// Skips keys for other uses, of other types, or that are too short. Fails
  /// with `unavailable` if the text is not a key set.
  static result<key_set> read(std::string_view json);

  /// Returns the key with that ID or, for an empty ID, the only key with that
  /// algorithm. Returns null if there is none.
  const public_key* find(algorithm how, std::string_view id) const noexcept;

private:
  std::vector<public_key> keys_;
};

} // namespace muster::oidc
