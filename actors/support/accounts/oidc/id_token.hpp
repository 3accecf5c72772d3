#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/object.hpp>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "actors/support/accounts/oidc/configuration.hpp"
#include "actors/support/accounts/oidc/key_set.hpp"
#include "actors/support/accounts/oidc/pending_login.hpp"

/// Validates ID tokens and identifies the user (OpenID Connect Core 1.0,
/// section 3.1.3.7).
namespace muster::oidc {

/// The allowed difference between the clocks of the provider and the node.
inline constexpr std::chrono::seconds clock_skew{60};

/// Returns the claims of a token that was issued for this server and this
/// login. `not_found` means that its key is not in `keys`, which may be stale.
/// `unauthenticated` names the failed check, but no value.
result<boost::json::object> check_id_token(std::string_view token,
                                           const key_set& keys,
                                           const configuration& of,
                                           const pending_login& login,
                                           wall_time now);

/// Finds a claim by a dot-separated path; names may contain dots themselves.
/// Returns null if there is none.
const boost::json::value* find_claim(const boost::json::object& in,
                                     std::string_view path);

/// A logged-in user, as the provider knows them.
struct identity {
  /// The user's name in Muster: `oauth_NAME_` and the claim. The prefix
  /// separates it from local users and those of other providers.
  std::string name;
  std::vector<std::string> roles; ///< from the role mapping
};

/// Fails with `unauthenticated` if the claims do not identify a user.
result<identity> identity_of(const boost::json::object& claims,
                             const configuration& of);

} // namespace muster::oidc
