#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "protocols/outbound/remote/http_endpoint.hpp"

namespace muster::remote {

/// A route's paths before Nacos 3 and since.
struct nacos_route {
  const char* method;
  const char* v1;
  const char* v3;
};

struct nacos_dependencies {
  std::unique_ptr<http_endpoint> endpoint;
  const clock& time;
  std::string user; ///< empty: it does not log in
  std::string password;
};

/// Sends HTTP requests to Nacos. It logs in and detects the version when
/// needed. One thread uses it.
class nacos_client {
public:
  explicit nacos_client(nacos_dependencies dependencies)
      : with_(std::move(dependencies)) {}

  /// Does nothing while the token is valid and the version is known. Calls
  /// that overlap share one attempt, or their logins could overload Nacos.
  async<void> connect();
  /// These are valid after `connect`.
  const std::string& version() const { return version_; }
  bool has_v3() const { return has_v3_; }
  const std::string& token() const { return token_; }
  bool is_ordinary_user() const { return is_ordinary_user_; }
  bool is_version_1() const { return !has_v3_ && version_.starts_with("1."); }

  /// Returns the response, whatever its status. `request` gets what was sent.
  async<outbound::response> send(nacos_route route, const parameters& fields,
                                 remote_request& request);
  /// Fails unless the status is 200. `read` may be null.
  async<void> call(nacos_route route, const parameters& fields,
                   const json_reader& read);

  http_endpoint& endpoint() const { return *with_.endpoint; }
  steady_time now() const { return with_.time.steady(); }

private:
  async<outbound::response> send_with_token(remote_request request);
  /// Tries the v3 path, and then the other.
  async<outbound::response> probe(nacos_route route, remote_request& request);
  async<void> log_in();
  async<void> log_in_and_detect();
  bool needs_login() const;

  nacos_dependencies with_;
  std::string token_, version_;
  bool has_v3_ = false, is_detected_ = false, is_ordinary_user_ = false;
  steady_time logged_in_at_, token_valid_until_;
  std::optional<error> login_refusal_;
  bool is_connecting_ = false;
  result<void> last_attempt_;
};

} // namespace muster::remote
