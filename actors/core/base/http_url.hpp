#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <arpa/inet.h>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/host_port.hpp"

namespace muster {

/// An http or https URL, in parts. Value type.
struct http_url {
  bool is_secure = true; ///< https
  std::string host;      ///< see parse_host()
  std::uint16_t port = 443;
  std::string path = "/"; ///< begins with a slash
  std::string query = {}; ///< without its question mark
  /// `user:password`, decoded. Empty if the URL has none.
  std::string credentials = {};

  bool is_loopback() const {
    in_addr v4{};
    if (inet_pton(AF_INET, host.c_str(), &v4) == 1)
      return ntohl(v4.s_addr) >> 24U == 127;
    return host == "localhost" || host == "::1";
  }

  /// The request target: path and query.
  std::string target() const {
    return query.empty() ? path : path + '?' + query;
  }
};

/// The strict parser, for URLs in settings and stored records. It accepts only
/// `http://` and `https://` URLs without credentials, a fragment or characters
/// that need percent-encoding (RFC 3986, appendix A).
inline std::optional<http_url> parse_http_url(std::string_view text) {
  constexpr std::size_t bytes_max = 4096;
  const auto take_scheme = [&text](std::string_view scheme) {
    if (!ascii::equal_ignoring_case(text.substr(0, scheme.size()), scheme))
      return false;
    text.remove_prefix(scheme.size());
    return true;
  };
  if (text.size() > bytes_max
      || !ascii::is_made_of(text, "-._~:/?[]@!$&'()*+,;=%"))
    return std::nullopt;
  const bool is_secure = take_scheme("https://");
  if (!is_secure && !take_scheme("http://"))
    return std::nullopt;
  const auto end = std::min(text.find_first_of("/?"), text.size());
  const std::uint16_t default_port = is_secure ? 443 : 80;
  auto where = parse_host_port(text.substr(0, end), default_port);
  if (!where)
    return std::nullopt;
  text.remove_prefix(end);
  const auto mark = std::min(text.find('?'), text.size());
  return http_url{
      .is_secure = is_secure,
      .host = std::move(where->host),
      .port = where->port,
      .path = std::string(mark == 0 ? "/" : text.substr(0, mark)),
      .query = std::string(text.substr(std::min(mark + 1, text.size())))};
}

} // namespace muster
