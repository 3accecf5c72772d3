#pragma once

#include <chrono>
#include <span>
#include <string>
#include <string_view>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"

namespace muster::oidc {

/// How long a user has to log in at the provider.
inline constexpr std::chrono::minutes log_in_time{10};

/// An OpenID Connect login's state between the browser's two requests. Anyone
/// who has it can complete the login, so only the browser keeps it; see seal().
struct pending_login {
  std::chrono::sys_seconds begun;
  std::string state;    ///< returned by the provider through the browser
  std::string nonce;    ///< the provider writes it into the ID token
  std::string verifier; ///< proves who started the login (RFC 7636)

  /// Generates 32 random bytes for each string.
  static pending_login begin(wall_time now);

  bool operator==(const pending_login&) const = default;
};

/// Encrypts and authenticates the state with AES-256-GCM. `key` has 32 bytes.
/// The result is valid only for `provider`.
std::string seal(const pending_login& login, std::string_view key,
                 std::string_view provider);

/// Fails with `unauthenticated` if the text was not sealed with one of the
/// keys, is for another provider, or has expired.
result<pending_login> unseal(std::string_view text,
                             std::span<const std::string> keys,
                             std::string_view provider, wall_time now);

} // namespace muster::oidc
