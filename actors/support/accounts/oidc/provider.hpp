#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "actors/support/accounts/oidc/configuration.hpp"
#include "actors/support/accounts/oidc/discovery.hpp"
#include "actors/support/accounts/oidc/github.hpp"
#include "actors/support/accounts/oidc/id_token.hpp"
#include "actors/support/accounts/oidc/key_set.hpp"
#include "actors/support/accounts/oidc/pending_login.hpp"
#include "actors/support/accounts/oidc/requests.hpp"

/// Login with the authorization code flow, through OpenID Connect or GitHub.
namespace muster::oidc {

/// What the browser brings back from the provider.
struct callback {
  std::string state;
  std::string code;
  std::string error;
  std::string issuer; ///< `iss`
};

/// One provider, with its cached metadata and keys. Any thread.
class provider {
public:
  /// `time` has to outlive it.
  explicit provider(configuration from, const clock& time = system_clock());

  const configuration& settings() const noexcept { return from_; }

private:
  friend class login_step;

  template <class T>
  struct cached {
    std::shared_ptr<const T> value; ///< null: not fetched yet
    steady_time until;
  };

  const configuration from_;
  const clock& time_;

  std::mutex mutex_; ///< never held during a request
  cached<provider_metadata> metadata_;
  cached<key_set> keys_;
  /// Until then, an unknown key ID does not cause the keys to be fetched again.
  steady_time refresh_blocked_until_{};
};

/// One of the two steps of a login, without I/O. While `begin` or `finish`
/// returns nothing, the owner sends `request()`, passes the outcome to
/// `receive`, and calls the same function again. Not thread-safe; the provider
/// has to outlive it. Error texts are for the operator.
class login_step {
public:
  explicit login_step(provider& at);

  /// Where the browser goes to log in. Fails with `unavailable`.
  std::optional<result<std::string>> begin(const pending_login& login);

  /// Who logged in. Fails with `unauthenticated` or `unavailable`.
  std::optional<result<identity>> finish(const pending_login& login,
                                         const callback& with);

  const http_request& request() const noexcept { return request_; }
  /// Takes the response to `request()`, whatever its status.
  void receive(const result<provider_response>& response);

private:
  enum class wanted : std::uint8_t { metadata, token, keys, refreshed_keys };

  std::optional<result<identity>> finish_at_github(const pending_login& login,
                                                   const callback& with);
  /// False if they have to be requested first.
  bool has_metadata();
  bool has_keys();
  bool may_refresh_keys();
  void get(wanted needed, const http_url& from);
  result<void> accept(const provider_response& response);

  provider& at_;
  wanted wanted_ = wanted::metadata;
  http_request request_;
  std::optional<error> failure_;
  std::shared_ptr<const provider_metadata> metadata_;
  std::optional<std::string> token_;
  std::shared_ptr<const key_set> keys_;
  std::optional<github_login> github_;
};

} // namespace muster::oidc
