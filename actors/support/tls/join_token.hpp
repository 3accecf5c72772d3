#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"

/// Join tokens. A token is used as a TLS 1.3 pre-shared key, so the handshake
/// proves to both sides that the other knows it, and it is never sent.
///
/// A shared token is any long secret that the members have in their settings. A
/// temporary token is `muster-join.EXPIRY.SIGNATURE`. It is signed with the
/// cluster's CA, so every member can verify it without storing it.
namespace muster::tls {

struct join_key {
  /// Sent in clear text. It tells the member which key to use.
  std::string identity;
  std::string secret;
  /// Set for a temporary token.
  std::optional<wall_time> expires{};
};

/// `invalid_argument` if the token is too short or damaged. The message does
/// not contain the token.
result<join_key> parse_join_token(std::string_view token);

/// `authority` is the PEM text of the cluster's CA certificate and key.
std::string create_join_token(std::string_view authority, wall_time expires);

/// The secret that a member expects for `identity`. `shared` is the member's
/// own token, and `authority` is empty if it has no CA yet. The error is a
/// clause about the node that connects, such as "its join token has expired".
result<std::string> expected_join_secret(std::string_view identity,
                                         const std::optional<join_key>& shared,
                                         std::string_view authority,
                                         wall_time now);

} // namespace muster::tls
