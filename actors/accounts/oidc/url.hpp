#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace muster::oidc {

/// A parsed HTTP or HTTPS URL.
struct url {
  bool is_secure = true; ///< https
  std::string host;      ///< see parse_host()
  std::uint16_t port = 443;
  std::string path;  ///< begins with a slash
  std::string query; ///< without its question mark

  /// Whether the host is this machine, so that traffic cannot be intercepted.
  bool is_loopback() const;
  /// The HTTP request target.
  std::string target() const {
    return query.empty() ? path : path + '?' + query;
  }
};

/// Returns nullopt unless the text is `http://…` or `https://…` without user
/// info, a fragment, or characters that need encoding.
std::optional<url> parse_url(std::string_view text);

} // namespace muster::oidc
