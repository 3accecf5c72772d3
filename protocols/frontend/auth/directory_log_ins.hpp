#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/support/accounts/password_checker.hpp"
#include "actors/support/accounts/password_memory.hpp"
#include "actors/core/base/clock.hpp"
#include "actors/core/base/ids.hpp"
#include "protocols/frontend/auth/company_directory.hpp"
#include "protocols/base/limits/keyed_table.hpp"
#include "protocols/base/limits/limits.hpp"

namespace muster::common {

/// Minimizes queries to the company directory, because old Nacos clients send
/// their password with every call. Identical concurrent queries are merged, and
/// successful logins are cached for a while. The class is thread-safe.
class directory_log_ins {
public:
  /// The local account of a directory user.
  struct known_user {
    std::string name;
    log_index credentials; ///< the user's value at the time of the login
  };

  /// `time` must outlive this object. Only the limits on waiting callers and on
  /// the cache are used from `limits`.
  directory_log_ins(std::shared_ptr<company_directory> whom,
                    const accounts::checker_limits& limits, const clock& time);
  directory_log_ins(const directory_log_ins&) = delete;
  directory_log_ins& operator=(const directory_log_ins&) = delete;
  ~directory_log_ins() { stop(); }

  /// Returns the user if the directory recently accepted these credentials.
  std::optional<known_user> find(std::string_view name,
                                 std::string_view password);
  void remember(std::string_view name, std::string_view password,
                known_user who);

  /// See `company_directory::log_in`.
  void ask(std::string name, std::string password,
           company_directory::answer then);

  void stop() { whom_->stop(); }

private:
  using answers = std::vector<company_directory::answer>;
  struct cached_user {
    known_user who;
    steady_time until;
  };
  template <class Value>
  using by_digest = keyed_table<accounts::password_digest, Value,
                                accounts::password_digest_hash>;

  /// Returns true if the caller must send the query, false if one is pending.
  result<bool> enter(const accounts::password_digest& id,
                     company_directory::answer& then);
  answers leave(const accounts::password_digest& id);

  const std::shared_ptr<company_directory> whom_;
  const milliseconds cached_for_;
  const clock& time_;
  const accounts::password_digester digester_;

  permits callers_;
  /// The callbacks that are waiting for the directory.
  by_digest<answers> open_{no_eviction};
  /// One shard, so that entries expire and are evicted strictly by age.
  by_digest<cached_user> right_;
};

} // namespace muster::common
