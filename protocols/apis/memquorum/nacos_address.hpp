#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/base/host_port.hpp"
#include "actors/core/base/http_url.hpp"
#include "actors/core/base/split.hpp"

/// Reads `memquorum.nacos.address`. The functions are inline, because programs
/// that only load the settings do not link this module.
namespace muster::memquorum {

/// Turns `HOST[:PORT][/PATH]` or a URL into a URL with Nacos' context path.
inline std::optional<std::string> parse_nacos_url(std::string_view server) {
  constexpr std::uint16_t nacos_port = 8848;
  std::string text(server);
  if (!server.contains("://")) {
    const auto place = parse_host_port(take_until(server, '/'), nacos_port);
    if (!place)
      return std::nullopt;
    const auto& host = place->host;
    text = "http://" + (host.contains(':') ? '[' + host + ']' : host) + ':'
           + std::to_string(place->port) + '/' + std::string(server);
  }
  text.erase(text.find_last_not_of('/') + 1);
  const auto url = parse_http_url(text);
  if (!url || text.contains('?'))
    return std::nullopt;
  if (url->path == "/")
    text += "/nacos";
  return text;
}

/// Returns nullopt unless `list` has 1 to 16 servers, all of them valid.
inline std::optional<std::vector<std::string>>
parse_nacos_urls(std::string_view list) {
  constexpr std::size_t urls_max = 16;
  std::vector<std::string> urls;
  for (const auto server : split_trimmed(list, ",;")) {
    auto url = parse_nacos_url(server);
    if (!url)
      return std::nullopt;
    urls.push_back(std::move(*url));
  }
  if (urls.empty() || urls.size() > urls_max)
    return std::nullopt;
  return urls;
}

} // namespace muster::memquorum
