#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <functional>
#include <stop_token>
#include <string>

#include <boost/asio/awaitable.hpp>

#include "actors/support/accounts/oidc/provider.hpp"
#include "protocols/base/limits/limits.hpp"
#include "protocols/frontend/auth/authenticator.hpp"

namespace muster::common {

/// Sends a request to the provider, and returns the response whatever its
/// status. The arguments live until it has ended. Any I/O thread.
using oidc_transport =
    std::function<boost::asio::awaitable<result<oidc::provider_response>>(
        const oidc::http_request&, const std::stop_token&)>;

/// Login through one OpenID Connect or GitHub provider, for products whose
/// clients are browsers. It can be used on any thread with an actor bridge. The
/// authenticator and the clock must outlive it.
///
/// All login state is in a sealed cookie, so the browser may return to a
/// different node.
class oidc_log_in {
public:
  oidc_log_in(oidc::configuration from, oidc_transport by, authenticator& authn,
              const clock& time);
  ~oidc_log_in() { stop(); }
  oidc_log_in(const oidc_log_in&) = delete;

  const oidc::configuration& settings() const noexcept {
    return provider_.settings();
  }

  /// The redirect target and the `Set-Cookie` value for the browser.
  struct redirection {
    std::string location;
    std::string cookie;
  };
  boost::asio::awaitable<result<redirection>> begin();

  /// Completes a login. `cookie` is the value of the cookie_name() cookie.
  /// `permission_denied` rejects the user; other errors are temporary. Error
  /// messages are meant for the user, and the log has the details.
  boost::asio::awaitable<result<identity>> finish(oidc::callback with,
                                                  std::string cookie);

  std::string cookie_name() const;
  /// Returns the `Set-Cookie` value that deletes the cookie.
  std::string no_cookie() const;

  /// Cancels pending logins. Call it before the front ends' threads stop.
  void stop();

private:
  /// Calls `advance` with a login step, and sends the step's requests, until
  /// there is a result.
  template <class T, class Advance>
  boost::asio::awaitable<result<T>> run_step(const Advance& advance);
  boost::asio::awaitable<result<identity>> recognise(oidc::callback with,
                                                     std::string cookie);
  std::string cookie_with(const std::string& value,
                          std::chrono::seconds lasts) const;
  /// Logs the error, at a limited rate so that callers cannot fill the log.
  void note(const error& why);

  authenticator& authn_;
  const clock& time_;
  oidc::provider provider_;
  const oidc_transport send_;
  permits in_flight_;
  std::stop_source stop_;
  std::atomic<steady_time> minute_; ///< when `noted_` was last reset
  std::atomic<std::size_t> noted_{0};
};

} // namespace muster::common
