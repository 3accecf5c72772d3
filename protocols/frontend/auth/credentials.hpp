#pragma once

#include <string_view>

namespace muster::common {

/// The credentials in a request. The views are valid as long as the request.
struct shown_credentials {
  std::string_view token = {}; ///< takes precedence over user and password
  std::string_view user = {};
  std::string_view password = {};
  /// The secret that only other servers know (`authenticator::server_header`).
  std::string_view server = {};

  bool empty() const noexcept { return token.empty() && user.empty(); }
};

} // namespace muster::common
