#pragma once

#include <functional>
#include <string>

#include "actors/core/base/result.hpp"

namespace muster::pb {
class UserAdopt;
} // namespace muster::pb

namespace muster::common {

/// An external user directory (LDAP) that verifies passwords. Thread-safe.
class external_directory {
public:
  /// Receives the user to adopt, or `unauthenticated` for invalid credentials.
  /// `unavailable` and `resource_exhausted` mean that the directory cannot be
  /// queried now; their message is for the client. It must not throw.
  using answer = std::move_only_function<void(result<pb::UserAdopt>)>;

  virtual ~external_directory() = default;

  /// Calls `then` exactly once, on any thread, possibly before returning.
  virtual void log_in(std::string name, std::string password, answer then) = 0;

  /// Returns once all pending logins have completed, and rejects later ones. It
  /// must not be called from an `answer` callback.
  virtual void stop() = 0;
};

} // namespace muster::common
