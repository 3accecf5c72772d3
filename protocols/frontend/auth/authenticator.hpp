#pragma once

#include <chrono>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/asio/awaitable.hpp>

#include "actors/api/node.hpp"
#include "actors/core/accounts/table_snapshot.hpp"
#include "actors/core/base/atomic_ptr.hpp"
#include "actors/support/accounts/login_throttle.hpp"
#include "actors/support/accounts/password_checker.hpp"
#include "actors/support/accounts/passwords.hpp"
#include "actors/support/accounts/tokens.hpp"
#include "protocols/frontend/auth/credentials.hpp"
#include "protocols/frontend/auth/directory_login_cache.hpp"
#include "protocols/frontend/auth/external_directory.hpp"

namespace muster::pb {
class Command;
class UserAdopt;
} // namespace muster::pb

/// Authenticates callers by their credentials.
namespace muster::common {

/// An authenticated user and the validity of their credentials.
struct identity {
  access::principal_ptr who;
  access::credential by = access::credential::none;
  /// The log index of the last password change at the time of authentication.
  log_index credentials;
  /// If empty, the identity is valid until the password changes.
  std::optional<std::chrono::sys_seconds> until;
};

struct authenticator_settings {
  /// If empty, a key is generated and stored in the cluster.
  std::optional<accounts::signing_key> token_key;
  /// This key is still accepted during a key rotation.
  std::optional<accounts::signing_key> previous_token_key;
  std::chrono::seconds token_ttl{18'000};
  accounts::login_limits login_limits = {};
  accounts::checker_limits checker_limits = {};
  /// The requirements for new passwords.
  accounts::password_policy passwords = {};
  /// The name and value of the header that identifies other servers. If either
  /// is empty, no caller is accepted as a server.
  std::string server_header = {};
  std::string server_secret = {};
  /// Consulted for credentials that are not valid locally. May be null.
  std::shared_ptr<external_directory> directory = {};
};

/// The authenticator of all APIs. It is thread-safe; the node must outlive it.
class authenticator {
public:
  /// Nacos' message for both an unknown user and a wrong password, which are
  /// not distinguished.
  static constexpr std::string_view unknown_user =
      "User not found! Please check user exist or password is right!";

  authenticator(const authenticator_settings& s, api::node& node);
  authenticator(const authenticator&) = delete;

  /// Returns at once, on failure with `unauthenticated` and Nacos' message.
  /// Returns nothing if the password needs the slow check of `log_in`. A cached
  /// password is subject to the login throttle (`resource_exhausted`), so it is
  /// accepted only with the caller's address in `from`.
  std::optional<result<identity>> recognise(const shown_credentials& shown,
                                            std::string_view from = {});

  /// Verifies a password on a separate thread and falls back to the company
  /// directory, if any. Fails with `resource_exhausted` after too many attempts
  /// from that address or at once, and with `unavailable` if the directory is
  /// down. Call it on a thread with an actor bridge.
  boost::asio::awaitable<result<identity>>
  log_in(std::string user, std::string password, std::string from);

  /// Returns a user that another system authenticated, creating the user or
  /// updating its roles if needed. The caller must have verified the identity.
  /// Fails with `already_exists` if the name is another user's, or `not_found`
  /// if a required user is missing. Call it on a thread with an actor bridge.
  boost::asio::awaitable<result<identity>> adopt(pb::UserAdopt who);

  /// Whether the user still exists, the password is unchanged and the token has
  /// not expired. Streams and long-running requests check this.
  bool still_counts(const identity& shown) const;
  /// Returns the user with current permissions, or null if it no longer exists.
  access::principal_ptr who_now(const identity& shown) const;

  /// Returns the header that identifies other servers, or an empty view.
  std::string_view server_header() const noexcept { return server_header_; }
  /// Whether `shown` is the correct value of that header.
  bool is_server(std::string_view shown) const noexcept;

  /// Hashes a new password on a separate thread. Fails with `invalid_argument`
  /// if it violates the password policy.
  boost::asio::awaitable<result<std::string>> hash(std::string password);
  /// Generates a random password for a user who provided none.
  static std::string generate_password();

  /// Issues a token for a newly authenticated user. It generates the cluster's
  /// key if there is none yet, which requires a thread with an actor bridge.
  boost::asio::awaitable<result<std::string>> make_token(identity of);
  std::chrono::seconds token_ttl() const noexcept { return token_ttl_; }
  /// Derives cluster-wide keys for another purpose; see tokens::derive_keys().
  /// Like make_token(), it may generate the cluster's key.
  boost::asio::awaitable<result<std::vector<std::string>>>
  derive_keys(std::string purpose);

  /// Call it before the front ends' threads stop.
  void stop();

private:
  /// Tokens signed with the key that the cluster generated.
  struct generated_key_tokens {
    std::string key;
    accounts::tokens with;
  };

  using tokens_ptr = std::shared_ptr<const accounts::tokens>;

  tokens_ptr tokens() const;
  /// Generates the key first if there is none, so the result is never null.
  boost::asio::awaitable<result<tokens_ptr>> tokens_with_key();
  result<identity> by_token(std::string_view token) const;
  /// Returns a user that the directory has recently authenticated.
  std::optional<identity>
  by_directory(const accounts::table_snapshot& table_snapshot,
               std::string_view user, std::string_view password);
  boost::asio::awaitable<result<identity>>
  ask_directory(const std::string& user, const std::string& password);
  /// Must be checked before any cache of passwords. Otherwise a throttled
  /// caller could go on guessing, and be admitted by the one that is cached.
  bool is_throttled(std::string_view user, std::string_view from);
  result<void> begin_login_attempt(const std::string& user,
                                   const std::string& from);
  void refund_login_attempt(const std::string& user, const std::string& from);
  /// Proposes an account change. Call it on a thread with an actor bridge.
  boost::asio::awaitable<result<void>> change(pb::Command command);
  boost::asio::awaitable<result<void>> generate_token_key();

  api::node& node_;
  const std::chrono::seconds token_ttl_;
  const accounts::password_policy passwords_;
  const std::string server_header_;
  const std::string server_secret_;
  /// Tokens signed with the configured key, or null if there is no such key.
  std::shared_ptr<const accounts::tokens> configured_;
  mutable atomic_ptr<std::shared_ptr<const generated_key_tokens>> generated_;
  accounts::password_checker checker_;
  std::unique_ptr<directory_login_cache> directory_; ///< null: there is none
  /// An attempt is checked and counted for its user and its address in one
  /// step, on any event loop. Otherwise parallel guesses could exceed a limit.
  std::mutex throttle_lock_;
  accounts::login_throttle throttle_;
};

} // namespace muster::common
