#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/ids.hpp"
#include "actors/support/accounts/password_checker.hpp"
#include "actors/support/accounts/password_memory.hpp"
#include "protocols/base/limits/keyed_table.hpp"
#include "protocols/base/limits/limits.hpp"
#include "protocols/frontend/auth/external_directory.hpp"

namespace muster::common {

/// Minimizes queries to the external user directory (LDAP), because old Nacos
/// clients send their password with every call. Identical concurrent queries
/// are merged, and successful logins are cached for a while. The class is
/// thread-safe.
class directory_login_cache {
public:
  /// The local account of a directory user.
  struct known_user {
    std::string name;
    log_index credentials; ///< the user's value at the time of the login
  };

  /// `time` must outlive this object. Only the limits on waiting callers and on
  /// the cache are used from `limits`.
  directory_login_cache(std::shared_ptr<external_directory> users,
                        const accounts::checker_limits& limits,
                        const clock& time);
  directory_login_cache(const directory_login_cache&) = delete;
  directory_login_cache& operator=(const directory_login_cache&) = delete;
  ~directory_login_cache() { stop(); }

  /// Returns the user if the directory recently accepted these credentials.
  std::optional<known_user> find(std::string_view name,
                                 std::string_view password);
  void remember(std::string_view name, std::string_view password,
                known_user user);

  /// See `external_directory::log_in`.
  void ask(std::string name, std::string password,
           external_directory::answer then);

  void stop() { directory_->stop(); }

private:
  using answers = std::vector<external_directory::answer>;
  struct cached_user {
    known_user who;
    steady_time until;
  };
  template <class Value>
  using by_digest = keyed_table<accounts::password_digest, Value,
                                accounts::password_digest_hash>;

  /// Returns true if the caller must send the query, false if one is pending.
  result<bool> enter(const accounts::password_digest& id,
                     external_directory::answer& then);
  answers leave(const accounts::password_digest& id);

  const std::shared_ptr<external_directory> directory_;
  const milliseconds cached_for_;
  const clock& time_;
  const accounts::password_digester digester_;

  permits callers_;
  /// The callbacks that are waiting for the directory.
  by_digest<answers> open_{no_eviction};
  /// One shard, so that entries expire and are evicted strictly by age.
  by_digest<cached_user> accepted_;
};

} // namespace muster::common
