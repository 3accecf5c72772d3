#include "protocols/outbound/urls.hpp"

#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/host_port.hpp"
#include "actors/core/base/percent.hpp"
#include "actors/core/base/split.hpp"
#include "protocols/outbound/syntax.hpp"

namespace muster::outbound {

namespace {

/// RFC 3986, 5.2.4, for a path that begins with a slash.
std::string without_dot_segments(std::string_view path) {
  std::string out;
  while (!path.empty()) {
    const auto segment = path.substr(0, path.find('/', 1));
    path.remove_prefix(segment.size());
    if (segment == "/.." && !out.empty())
      out.erase(out.rfind('/'));
    if (segment != "/." && segment != "/..")
      out += segment;
    else if (path.empty())
      out += '/';
  }
  return out;
}

} // namespace

std::optional<http_url> parse_lenient_url(std::string_view text) {
  const auto scheme = text.substr(0, text.find("://"));
  http_url out;
  out.is_secure = ascii::equal_ignoring_case(scheme, "https");
  if (scheme == text || syntax::has_control(text)
      || !(out.is_secure || ascii::equal_ignoring_case(scheme, "http")))
    return std::nullopt;
  text.remove_prefix(scheme.size() + 3);
  text = text.substr(0, text.find('#'));
  auto server = text.substr(0, text.find_first_of("/?"));
  text.remove_prefix(server.size());
  if (const auto at = server.rfind('@'); at != server.npos) {
    out.credentials = percent_decode(server.substr(0, at));
    if (!server.substr(0, at).contains(':'))
      out.credentials += ':';
    server.remove_prefix(at + 1);
  }
  if (server.ends_with(':'))
    server.remove_suffix(1);
  std::string name(server.starts_with(':') ? "localhost" : "");
  name += server;
  if (const auto zone = name.find("%25"); zone != name.npos)
    name.erase(zone + 1, 2);
  const std::uint16_t default_port = out.is_secure ? 443 : 80;
  auto where = parse_host_port(name, default_port);
  if (!where)
    return std::nullopt;
  out.host = std::move(where->host);
  out.port = where->port;
  if (const auto path = take_until(text, '?'); !path.empty())
    out.path = path;
  out.query = text;
  return out;
}

std::optional<http_url> resolve_reference(const http_url& base,
                                          std::string_view reference) {
  reference = reference.substr(0, reference.find('#'));
  const auto delimiter = reference.find_first_of(":/?");
  std::optional<http_url> out;
  if (delimiter != reference.npos && reference[delimiter] == ':') {
    out = parse_lenient_url(reference);
  } else if (reference.starts_with("//")) {
    out = parse_lenient_url(
        std::string(base.is_secure ? "https:" : "http:").append(reference));
  } else if (!syntax::has_control(reference)) {
    out = base;
    if (reference.empty())
      return out;
    const auto path = take_until(reference, '?');
    out->query = reference;
    if (!path.empty())
      out->path.erase(path.starts_with('/') ? 0 : base.path.rfind('/') + 1)
          .append(path);
  }
  if (out)
    out->path = without_dot_segments(out->path);
  return out;
}

std::string authority(const std::string& host, std::uint16_t port) {
  std::string out;
  if (host.contains(':'))
    out.append("[").append(host).append("]");
  else
    out = host;
  return out.append(":").append(std::to_string(port));
}

std::string host_header(const http_url& url) {
  auto out = authority(url.host.substr(0, url.host.find('%')), url.port);
  if (url.port == (url.is_secure ? 443 : 80))
    out.erase(out.rfind(':'));
  return out;
}

std::string to_string(const http_url& url) {
  return std::string(url.is_secure ? "https://" : "http://")
      .append(host_header(url))
      .append(url.target());
}

} // namespace muster::outbound
