#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <functional>
#include <stop_token>
#include <string>

#include <boost/asio/awaitable.hpp>

#include "actors/accounts/oidc/provider.hpp"
#include "protocols/common/access/authenticator.hpp"
#include "protocols/common/limits/limits.hpp"

namespace muster::common {

/// Sends a request to the provider, and returns the response whatever its
/// status. The arguments live until it has ended. Any I/O thread.
using oidc_transport =
    std::function<boost::asio::awaitable<result<oidc::http_answer>>(
        const oidc::http_request&, const std::stop_token&)>;

/// Log-in by an OpenID Connect provider, for products whose clients are
/// browsers. Any thread with an actor bridge; the authenticator and the clock
/// outlive it.
///
/// Nothing of a log-in is kept here, so that the browser may come back to
/// another node: a sealed cookie has it.
class oidc_log_in {
public:
  oidc_log_in(oidc::configuration from, oidc_transport by,
              authenticator& who_is, const clock& time);
  ~oidc_log_in() { stop(); }
  oidc_log_in(const oidc_log_in&) = delete;

  const oidc::configuration& settings() const noexcept {
    return provider_.settings();
  }

  /// Where the browser goes, and what it keeps: the value of `Set-Cookie`.
  struct redirection {
    std::string location;
    std::string cookie;
  };
  boost::asio::awaitable<result<redirection>> begin();

  /// Who came back. `cookie`: the value of the one called cookie_name().
  /// `permission_denied`: nobody who may come in. Other codes: try again later.
  /// The texts are for whoever logs in; the log says more.
  boost::asio::awaitable<result<identity>> finish(oidc::callback with,
                                                  std::string cookie);

  std::string cookie_name() const;
  /// The value of `Set-Cookie` that takes it from the browser.
  std::string no_cookie() const;

  /// Breaks off what is under way. Before the threads of front-ends stop.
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
  /// Tells the operator, but not so often that strangers could fill the log.
  void note(const error& why);

  authenticator& who_is_;
  const clock& time_;
  oidc::provider provider_;
  const oidc_transport send_;
  permits under_way_;
  std::stop_source stop_;
  std::atomic<steady_time> minute_; ///< when `noted_` was last reset
  std::atomic<std::size_t> noted_{0};
};

} // namespace muster::common
