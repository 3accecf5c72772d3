#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>

#include "actors/accounts/oidc/configuration.hpp"
#include "actors/accounts/oidc/discovery.hpp"
#include "actors/accounts/oidc/id_token.hpp"
#include "actors/accounts/oidc/key_set.hpp"
#include "actors/accounts/oidc/pending_log_in.hpp"
#include "actors/accounts/oidc/requests.hpp"
#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"

/// OpenID Connect login with the authorization code flow.
namespace muster::oidc {

/// Sends a request to the provider and waits for the response, whatever its
/// status. It can be called on any thread.
using transport = std::function<result<http_answer>(const http_request&,
                                                    const std::stop_token&)>;

/// What the browser brings back from the provider.
struct callback {
  std::string state;
  std::string code;
  std::string error;
  std::string issuer; ///< `iss`
};

/// One provider with its cached metadata and keys. It can be used on any
/// thread. While one caller fetches the provider's keys, others wait.
class provider {
public:
  /// `time` must outlive this object.
  provider(configuration from, transport by,
           const clock& time = system_clock());

  const configuration& settings() const noexcept { return from_; }

  /// Returns the URL at which the browser logs in. Blocks. The text of an
  /// `unavailable` error is for the operator.
  result<std::string> begin(const pending_log_in& what,
                            const std::stop_token& stop = {});

  /// Completes a login and returns the user. Blocks. Fails with
  /// `unauthenticated` or `unavailable`; both texts are for the operator.
  result<identity> finish(const pending_log_in& what, const callback& with,
                          const std::stop_token& stop = {});

private:
  using metadata_ptr = std::shared_ptr<const provider_metadata>;
  using key_set_ptr = std::shared_ptr<const key_set>;
  template <class T>
  struct kept {
    std::shared_ptr<const T> what; ///< null until first fetched
    steady_time until;
  };

  result<metadata_ptr> metadata(const std::stop_token& stop);
  /// `anew` requests a refresh because a token names an unknown key. It is
  /// ignored if there was such a refresh recently.
  result<key_set_ptr> keys(const provider_metadata& at, bool anew,
                           const std::stop_token& stop);
  result<std::string> get(const url& from, const std::stop_token& stop) const;
  result<boost::json::object> verify(std::string_view token,
                                     const provider_metadata& at,
                                     const pending_log_in& what,
                                     const std::stop_token& stop);

  const configuration from_;
  const transport by_;
  const clock& time_;

  std::mutex mutex_;
  kept<provider_metadata> metadata_;
  kept<key_set> keys_;
  std::optional<steady_time> read_anew_; ///< last refresh for an unknown key
};

} // namespace muster::oidc
