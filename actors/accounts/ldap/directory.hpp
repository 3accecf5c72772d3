#pragma once

#include <atomic>
#include <cstddef>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "actors/accounts/ldap/configuration.hpp"
#include "actors/breakers/breaker.hpp"
#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"

/// Log-in by a company's directory (LDAP): bind and search.
namespace muster::ldap {

struct entry;

/// What the names of all users of a directory begin with, as in Nacos.
inline constexpr std::string_view user_prefix = "LDAP_";

/// Who logged in, as the directory knows them.
struct identity {
  /// How Muster keeps the user: `user_prefix` and the name as the directory
  /// spells it. Who types it otherwise is the same user.
  std::string name;
  std::string dn;
  std::vector<std::string> groups; ///< their DNs
  std::vector<std::string> roles;  ///< by the settings' role mapping
};

/// The company's directory. Any thread; keeps no connection.
class directory {
public:
  /// `time` has to outlive it.
  explicit directory(configuration from, const clock& time = system_clock());

  /// Blocks, for as long as the settings allow for each URL or until `stop`.
  ///
  /// `unauthenticated`: no, with the same text whether the user, the password
  /// or the account is at fault. `unavailable`: the directory gives no answer;
  /// the text says why, and is for the operator, not for who logs in.
  result<identity> log_in(const std::string& name, const std::string& password,
                          const std::stop_token& stop = {});

private:
  /// Sets `is_reached` once the server has responded to the service account.
  result<identity> ask(const server_address& server, const std::string& name,
                       const std::string& password, const std::stop_token& stop,
                       bool& is_reached) const;
  /// Places in `from_.servers`, in the order to ask.
  std::vector<std::size_t> order() const;
  identity identity_of(const entry& who, const std::string& typed) const;

  const configuration from_;
  const clock& time_;
  /// For each server: until when it is asked last, since it failed.
  std::vector<std::atomic<steady_time>> avoided_;
  breakers::breaker breaker_{"ldap"};
};

} // namespace muster::ldap
