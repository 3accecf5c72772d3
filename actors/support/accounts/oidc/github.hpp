#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "actors/support/accounts/oidc/configuration.hpp"
#include "actors/support/accounts/oidc/discovery.hpp"
#include "actors/support/accounts/oidc/id_token.hpp"
#include "actors/support/accounts/oidc/requests.hpp"

/// GitHub issues no ID token, so its API identifies the user and the groups.
namespace muster::oidc {

/// Replaces discovery. `settings` must be GitHub's.
provider_metadata github_metadata(const configuration& settings);

/// Checks a callback's `iss`, which only some versions of GitHub send.
bool is_github_issuer(std::string_view issuer,
                      const github_configuration& github);

/// The requests that follow GitHub's callback, without I/O. Until there is an
/// `outcome`, the owner sends `request()` and passes the response to `receive`.
/// The owner must follow no redirect. Not thread-safe.
class github_login {
public:
  /// `settings` must be GitHub's. They and `time` have to outlive this object.
  github_login(const configuration& settings, const clock& time,
               http_request code_exchange);

  const http_request& request() const noexcept { return request_; }
  void receive(const result<provider_response>& response);

  /// Has a user only after both lists were read to their end.
  /// `unauthenticated` rejects the user; other errors are GitHub's.
  const std::optional<result<identity>>& outcome() const noexcept {
    return outcome_;
  }

private:
  enum class stage : std::uint8_t { token, user, organizations, teams, done };

  result<void> accept(const provider_response& response);
  result<void> accept_token(const provider_response& response);
  result<void> accept_user(const provider_response& response);
  result<void> accept_page(const provider_response& response);
  void add_group(const std::string& group);
  void begin_list(stage list, std::string_view path);
  void get(http_url url);
  result<identity> admit() const;

  const configuration& settings_;
  const clock& time_;
  steady_time deadline_;
  http_request request_;
  stage stage_ = stage::token;
  std::size_t pages_ = 0; ///< of the current list
  std::string token_;
  std::string user_id_;
  bool is_allowed_ = false;
  std::vector<std::string> mapped_groups_;
  std::optional<result<identity>> outcome_;
};

} // namespace muster::oidc
