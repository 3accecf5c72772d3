#include "protocols/outbound/request_writer.hpp"

#include <algorithm>
#include <initializer_list>
#include <string_view>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/base64.hpp"
#include "actors/core/base/host_port.hpp"
#include "actors/core/base/outbound_header.hpp"
#include "actors/core/base/percent.hpp"
#include "protocols/outbound/syntax.hpp"
#include "protocols/outbound/urls.hpp"

namespace muster::outbound {

namespace {

constexpr std::string_view default_user_agent = "Muster";

using header_names = std::initializer_list<std::string_view>;

bool is_one_of(std::string_view name, header_names names) {
  return std::ranges::any_of(names, [name](std::string_view each) {
    return ascii::equal_ignoring_case(name, each);
  });
}

void remove_headers(request& from, header_names names) {
  std::erase_if(from.headers, [names](const auto& header) {
    return is_one_of(header.first, names);
  });
}

void append_header(std::string& out, std::string_view name,
                   std::string_view value) {
  out.append(name).append(": ").append(value).append("\r\n");
}

void append_credentials(std::string& out, std::string_view name,
                        const http_url& of) {
  if (!of.credentials.empty())
    append_header(out, name, "Basic " + encode(base64::plain, of.credentials));
}

/// The zone of an IPv6 address can look like a domain.
bool is_within_domain(std::string_view host, std::string_view domain) {
  return host == domain
         || (!host.contains(':') && host.ends_with(domain)
             && host[host.size() - domain.size() - 1] == '.');
}

bool is_less_protected(const http_url& next, const http_url& current) {
  return !next.is_secure
         && (current.is_secure
             || (current.is_loopback() && !next.is_loopback()));
}

} // namespace

const std::string* find_header(const header_list& headers,
                               std::string_view name) {
  for (const auto& [key, value] : headers)
    if (ascii::equal_ignoring_case(key, name))
      return &value;
  return nullptr;
}

void request::set_header(std::string name, std::string value) {
  remove_headers(*this, {name});
  headers.emplace_back(std::move(name), std::move(value));
}

outcome<void> validate(const request& request) {
  const auto invalid = [](const char* detail) {
    return std::unexpected(failure{failure::kind::invalid_request, detail});
  };
  if (!syntax::is_token(request.method))
    return invalid("invalid method");
  if (!parse_host(request.url.host))
    return invalid("invalid host name");
  for (const auto& [name, value] : request.headers)
    if (!syntax::is_token(name) || syntax::has_control(value))
      return invalid("invalid header field");
  return {};
}

std::string request_head(const request& request, const http_url* proxy,
                         bool keeps_alive) {
  auto out = request.method + ' ';
  for (const char c : proxy ? to_string(request.url) : request.url.target())
    if (c > ' ' && c < 0x7F)
      out += c;
    else
      out += percent_encode({&c, 1});
  out += " HTTP/1.1\r\n";
  if (!request.marker.empty())
    append_header(out, outbound_header, request.marker);
  const auto* host = find_header(request.headers, "Host");
  append_header(out, "Host", host ? *host : host_header(request.url));
  if (!find_header(request.headers, "User-Agent"))
    append_header(out, "User-Agent", default_user_agent);
  if (!find_header(request.headers, "Authorization"))
    append_credentials(out, "Authorization", request.url);
  if (proxy)
    append_credentials(out, "Proxy-Authorization", *proxy);
  // With a caller's framing headers, a body could pass for a second request.
  for (const auto& [name, value] : request.headers)
    if (!is_one_of(name, {"Host", "Content-Length", "Transfer-Encoding",
                          "Connection"}))
      append_header(out, name, value);
  if (!request.body.empty()
      || (request.method != "GET" && request.method != "HEAD"))
    append_header(out, "Content-Length", std::to_string(request.body.size()));
  return out.append(keeps_alive ? "\r\n" : "Connection: close\r\n\r\n");
}

route choose_route(const request& request, const ip_addresses& hosts) {
  if (std::ranges::any_of(hosts, is_this_machine))
    return route::direct;
  // Outside a tunnel, a proxy would replace the Host header or route by it.
  return request.url.is_secure || hosts.front() != request.url.host
                 || find_header(request.headers, "Host") != nullptr
             ? route::tunnel
             : route::forward;
}

std::string tunnel_request(const std::string& target, const http_url& proxy) {
  auto out = "CONNECT " + target + " HTTP/1.1\r\n";
  append_header(out, "Host", target);
  append_header(out, "User-Agent", default_user_agent);
  append_credentials(out, "Proxy-Authorization", proxy);
  return out.append("\r\n");
}

bool decodes_gzip(const request& request) {
  return !find_header(request.headers, "Accept-Encoding")
         && !find_header(request.headers, "Range");
}

bool follows_redirect(redirect_policy policy, const request& request,
                      const response& got) {
  if (policy == redirect_policy::never || got.header("Location").empty())
    return false;
  if (got.status == 307 || got.status == 308)
    return true;
  // The success of a GET would pass for that of a POST that was never applied.
  return got.status >= 301 && got.status <= 303
         && (policy == redirect_policy::any || request.method == "GET"
             || request.method == "HEAD");
}

outcome<void> apply_redirect(redirect_policy policy, request& request,
                             const response& got, std::string_view first_host) {
  const auto refused = [](std::string detail) {
    return std::unexpected(failure{failure::kind::redirect, std::move(detail)});
  };
  auto next = resolve_reference(request.url, got.header("Location"));
  if (!next)
    return refused("the Location header is not an http or https URL");
  if (policy == redirect_policy::safe && is_less_protected(*next, request.url))
    return refused("refused a redirect to " + authority(next->host, next->port)
                   + ", which does not use TLS");
  if (got.status <= 303) {
    if (request.method != "HEAD")
      request.method = std::string("GET");
    request.body.clear();
    remove_headers(request, {"Content-Type", "Content-Encoding",
                             "Content-Language", "Content-Location"});
  }
  if (!is_within_domain(next->host, first_host)
      || (request.url.is_secure && !next->is_secure))
    remove_headers(request,
                   {"Authorization", "Proxy-Authorization", "WWW-Authenticate",
                    "Proxy-Authenticate", "Cookie", "Cookie2"});
  if (next->host != request.url.host || next->port != request.url.port)
    remove_headers(request, {"Host"});
  request.url = std::move(*next);
  return {};
}

} // namespace muster::outbound
