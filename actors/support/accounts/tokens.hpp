#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "actors/support/accounts/claims.hpp"
#include "actors/support/accounts/signing_key.hpp"

/// Access tokens, which a client sends instead of a user and password. They are
/// interchangeable with those of a Nacos server that has the same key.
namespace muster::accounts {

using claims_ptr = std::shared_ptr<const claims>;

/// Longer tokens are rejected without parsing.
inline constexpr std::size_t token_bytes_max = 2048;

/// When a user's password was last set.
struct password_change {
  log_index at; ///< log index
  /// Unset if the hash was imported from Nacos, whose tokens stay valid.
  std::optional<wall_time> time;
};

/// Issues and verifies tokens. It is immutable and can be used on any thread.
class tokens {
public:
  /// The `previous` key is still accepted, so that a cluster can rotate its key
  /// node by node without logging anyone out. `ttl` is a token's lifetime.
  tokens(signing_key key, std::optional<signing_key> previous,
         std::chrono::seconds ttl);

  std::chrono::seconds ttl() const noexcept { return ttl_; }

  /// `credentials` is the log index of the user's last password change.
  std::string make(std::string_view user, log_index credentials,
                   wall_time now) const;

  /// Returns the claims of an unexpired token that one of the keys has signed.
  /// A token that this thread has seen before costs only a comparison. Fails
  /// with `unauthenticated` and Nacos' error texts.
  ///
  /// The caller must check that the user still exists and has the same
  /// password; see made_since().
  result<claims_ptr> read(std::string_view token, wall_time now) const;

  /// Whether a token was issued after its user's last password change. A token
  /// for a later password than this node knows is accepted, because another
  /// node may be ahead.
  ///
  /// Nacos' tokens do not identify the password, so their age decides, assuming
  /// our TTL. A token from the same second as the change is rejected.
  bool made_since(const claims& token, const password_change& last) const;

  /// Derives 32-byte keys for another purpose. Use the first for new data, and
  /// try all of them when reading.
  std::vector<std::string> derive_keys(std::string_view purpose) const;

private:
  result<claims_ptr> verify(std::string_view token) const;

  signing_key key_;
  std::optional<signing_key> previous_;
  std::chrono::seconds ttl_;
  /// Unique per object, so that the per-thread caches cannot mix up keys.
  std::uint64_t id_;
};

} // namespace muster::accounts
