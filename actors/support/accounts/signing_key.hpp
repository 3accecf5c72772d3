#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"

/// The HMAC key that signs JWT access tokens.
namespace muster::accounts {

/// The three algorithms that Nacos supports. No others are accepted.
enum class signature : std::uint8_t { hs256, hs384, hs512 };

/// A secret that all nodes of a cluster share. It is immutable and can be used
/// on any thread.
class signing_key {
public:
  /// Parses a key as Nacos does: base64 with optional padding, ignoring
  /// surrounding characters such as quotes. Fails with `failed_precondition`,
  /// naming the setting, if the key is not base64, is shorter than 32 bytes, or
  /// is a well-known sample key.
  static result<signing_key> read(std::string_view setting,
                                  std::string_view text);

  /// Generates the text of a key for a cluster that has none configured.
  static std::string generate();

  /// The algorithm for new tokens. As in Nacos, it depends on the key's length.
  signature usual() const noexcept;
  /// Whether the key is long enough for that algorithm (RFC 7518, section 3.2).
  /// Old Nacos versions use HS256 with any key.
  bool allows(signature how) const noexcept;

  /// Returns the signature of `text`, encoded as in a token.
  std::string sign(signature how, std::string_view text) const;

  /// Derives 32 bytes for another purpose without revealing the key (HKDF).
  std::string derive(std::string_view purpose) const;

private:
  explicit signing_key(std::string bytes) : bytes_(std::move(bytes)) {}

  std::string bytes_; ///< at least 32
};

} // namespace muster::accounts
