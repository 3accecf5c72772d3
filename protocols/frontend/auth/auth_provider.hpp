#pragma once

#include <set>
#include <stop_token>
#include <string>
#include <vector>

#include "actors/core/base/result.hpp"

namespace muster::common {

/// A user whose password a provider has accepted.
struct provided_user {
  /// The provider's spelling, in UTF-8. The node adds the module's prefix.
  std::string name;
  /// Each of them must be among the provider's `managed_roles`.
  std::vector<std::string> roles = {};
};

/// A module's check of user names and passwords. The node creates the users,
/// throttles attempts, caches successful logins and issues the tokens.
class auth_provider {
public:
  virtual ~auth_provider() = default;

  /// The roles that each login grants or revokes. The node reads them once.
  virtual std::set<std::string> managed_roles() const = 0;

  /// Several threads call it at once. It may block, but needs a timeout of a
  /// few seconds, and must return soon after `stop` is requested.
  ///
  /// `unauthenticated` means an unknown user or a wrong password. Any other
  /// error is an outage, whose message the log and the status show, so it must
  /// contain no secret.
  virtual result<provided_user> log_in(const std::string& name,
                                       const std::string& password,
                                       const std::stop_token& stop) = 0;
};

} // namespace muster::common
