#pragma once

#include <atomic>
#include <chrono>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/asio/awaitable.hpp>

#include "actors/accounts/login_throttle.hpp"
#include "actors/accounts/password_checker.hpp"
#include "actors/accounts/passwords.hpp"
#include "actors/accounts/tokens.hpp"
#include "actors/api/node.hpp"
#include "actors/core/accounts/book.hpp"
#include "protocols/common/access/company_directory.hpp"
#include "protocols/common/access/credentials.hpp"
#include "protocols/common/access/directory_log_ins.hpp"

namespace muster::pb {
class Command;
class UserAdopt;
} // namespace muster::pb

/// Who somebody is, by what they show.
namespace muster::common {

/// Somebody who is known, and how long what they showed lasts.
struct identity {
  access::principal_ptr who;
  access::credential by = access::credential::none;
  /// Where in the log the password was last set when they showed this.
  log_index credentials;
  /// None: for as long as the password is the same.
  std::optional<std::chrono::sys_seconds> until;
};

struct authenticator_settings {
  /// None: one is drawn, and kept in the cluster.
  std::optional<accounts::signing_key> token_key;
  /// Still counts, while a cluster changes its key.
  std::optional<accounts::signing_key> previous_token_key;
  std::chrono::seconds token_ttl{18'000};
  accounts::login_limits login_limits = {};
  accounts::checker_limits checker_limits = {};
  /// What new passwords have to be like.
  accounts::password_policy passwords = {};
  /// The header by which other servers are known, and what it says. If one of
  /// them is empty, none is.
  std::string server_header = {};
  std::string server_secret = {};
  /// Asked for users and passwords that are not right here. May be null.
  std::shared_ptr<company_directory> directory = {};
};

/// What all doors ask who shows credentials. Any thread; the node outlives it.
class authenticator {
public:
  /// Nacos' words for a wrong user and for a wrong password, which are not told
  /// apart.
  static constexpr std::string_view unknown_user =
      "User not found! Please check user exist or password is right!";

  authenticator(const authenticator_settings& s, api::node& node);
  authenticator(const authenticator&) = delete;

  /// At once; `unauthenticated` with Nacos' reason. None: the password has to
  /// be looked at, which takes time (`log_in`). A cached password is subject to
  /// the login throttle (`resource_exhausted`), so it is accepted only with the
  /// caller's address in `from`.
  std::optional<result<identity>> recognise(const shown_credentials& shown,
                                            std::string_view from = {});

  /// Looks at a password, on a thread of its own; where that is not right, asks
  /// the company's directory, if there is one. `resource_exhausted`: too many
  /// tries from there, or at once; `unavailable`: the directory is away. On a
  /// thread with an actor bridge.
  boost::asio::awaitable<result<identity>>
  log_in(std::string user, std::string password, std::string from);

  /// The user for whom another system vouches, made or given other roles if
  /// need be. Whoever calls it has proof of who that is. `already_exists`: the
  /// name is somebody else's here; `not_found`: it has to exist and does not.
  /// On a thread with an actor bridge.
  boost::asio::awaitable<result<identity>> adopt(pb::UserAdopt who);

  /// Whether it still counts: the user is there, the password was not set anew,
  /// the token has not ended. For streams and requests that last.
  bool still_counts(const identity& shown) const;
  /// The same user with the rights of now; null: not there any more.
  access::principal_ptr who_now(const identity& shown) const;

  /// The header by which other servers are known; empty: there is none.
  std::string_view server_header() const noexcept { return server_header_; }
  /// Whether that header says the right thing.
  bool is_server(std::string_view shown) const noexcept;

  /// What is stored of a new password, made on a thread of its own.
  /// `invalid_argument`: it is not what a new password has to be like.
  boost::asio::awaitable<result<std::string>> hash(std::string password);
  /// A new password for somebody who gave none.
  static std::string draw_password();

  /// A token for somebody who has just been recognised. Draws the cluster's key
  /// if there is none yet, which takes a thread with an actor bridge.
  boost::asio::awaitable<result<std::string>> make_token(identity of);
  std::chrono::seconds token_ttl() const noexcept { return token_ttl_; }
  /// Keys for another purpose that all nodes have: tokens::derive_keys(). Draws
  /// as make_token() does.
  boost::asio::awaitable<result<std::vector<std::string>>>
  derive_keys(std::string purpose);

  /// Before the threads of front-ends stop.
  void stop();

private:
  /// Tokens by the key that the cluster has drawn.
  struct drawn_tokens {
    std::string key;
    accounts::tokens with;
  };

  using tokens_ptr = std::shared_ptr<const accounts::tokens>;

  tokens_ptr tokens() const;
  /// The same, with a key that is drawn if there is none. Never null.
  boost::asio::awaitable<result<tokens_ptr>> tokens_with_key();
  result<identity> by_token(std::string_view token) const;
  /// Whom the directory has let in a short while ago.
  std::optional<identity> by_directory(const accounts::book& book,
                                       std::string_view user,
                                       std::string_view password);
  boost::asio::awaitable<result<identity>>
  ask_directory(const std::string& user, const std::string& password);
  /// Must be checked before any cache of passwords. Otherwise a throttled
  /// caller could go on guessing, and be admitted by the one that is cached.
  bool is_throttled(std::string_view user, std::string_view from);
  result<void> begin_try(const std::string& user, const std::string& from);
  void give_try_back(const std::string& user, const std::string& from);
  /// Has the accounts changed; on a thread with an actor bridge.
  boost::asio::awaitable<result<void>> change(pb::Command command);
  boost::asio::awaitable<result<void>> draw_key();

  api::node& node_;
  const std::chrono::seconds token_ttl_;
  const accounts::password_policy passwords_;
  const std::string server_header_;
  const std::string server_secret_;
  /// By the key of the settings; null: there is none.
  std::shared_ptr<const accounts::tokens> configured_;
  mutable std::atomic<std::shared_ptr<const drawn_tokens>> drawn_;
  accounts::password_checker checker_;
  std::unique_ptr<directory_log_ins> directory_; ///< null: there is none
  std::mutex throttle_lock_;
  accounts::login_throttle throttle_;
};

} // namespace muster::common
