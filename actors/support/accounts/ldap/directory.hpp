#pragma once

#include <atomic>
#include <cstddef>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "actors/support/accounts/ldap/configuration.hpp"
#include "actors/support/breakers/breaker.hpp"
#include "actors/support/external/remote_system.hpp"

/// LDAP login by search and bind.
namespace muster::ldap {

struct entry;

/// The prefix of all directory users' names, as in Nacos.
inline constexpr std::string_view user_prefix = "LDAP_";

/// A logged-in user, as the directory knows them.
struct identity {
  /// The user's name in Muster: `user_prefix` and the directory's spelling of
  /// the name. Other spellings at login map to the same user.
  std::string name;
  std::string dn;
  std::vector<std::string> groups; ///< their DNs
  std::vector<std::string> roles;  ///< from the role mapping
};

/// Authenticates users against an LDAP directory. It can be used on any thread
/// and keeps no connection open.
class directory {
public:
  /// `time` must outlive this object.
  explicit directory(configuration from, const clock& time = system_clock());

  /// Blocks for up to the configured timeout per URL, or until `stop`.
  ///
  /// `unauthenticated` has the same text for a wrong user, a wrong password and
  /// a blocked account. `unavailable` means that no server responded; its text
  /// is for the operator, not for the user.
  result<identity> log_in(const std::string& name, const std::string& password,
                          const std::stop_token& stop = {});

private:
  /// Sets `is_reached` once the server has responded to the service account.
  result<identity> ask(const server_address& server, const std::string& name,
                       const std::string& password, const std::stop_token& stop,
                       bool& is_reached) const;
  /// Indexes into `from_.servers`, in the order in which they are tried.
  std::vector<std::size_t> order() const;
  identity identity_of(const entry& who, const std::string& typed) const;

  const configuration from_;
  const clock& time_;
  /// For each server, the time until which it is tried last after a failure.
  std::vector<std::atomic<steady_time>> avoided_;
  external::remote_system remote_;
  breakers::breaker breaker_{"ldap"};
};

} // namespace muster::ldap
