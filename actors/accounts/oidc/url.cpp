#include "actors/accounts/oidc/url.hpp"

#include <algorithm>
#include <utility>

#include <arpa/inet.h>

#include "actors/core/base/host_port.hpp"

namespace muster::oidc {

namespace {

constexpr std::size_t bytes_max = 4096;

bool is_letter_or_digit(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z')
         || (c >= '0' && c <= '9');
}

/// RFC 3986, appendix A, without '#'.
bool may_stand_in_url(char c) {
  constexpr std::string_view others = "-._~:/?[]@!$&'()*+,;=%";
  return is_letter_or_digit(c) || others.find(c) != others.npos;
}

/// Removes the scheme and returns whether it was `https://`. Returns nullopt if
/// it is neither that nor `http://`.
std::optional<bool> take_scheme(std::string_view& from) {
  for (const auto& [scheme, is_secure] :
       {std::pair<std::string_view, bool>{"https://", true},
        {"http://", false}}) {
    const auto front = from.substr(0, scheme.size());
    if (std::ranges::equal(front, scheme, [](char a, char b) {
          return (a >= 'A' && a <= 'Z' ? static_cast<char>(a - 'A' + 'a') : a)
                 == b;
        })) {
      from.remove_prefix(scheme.size());
      return is_secure;
    }
  }
  return std::nullopt;
}

} // namespace

bool url::is_loopback() const {
  in_addr v4{};
  if (inet_pton(AF_INET, host.c_str(), &v4) == 1)
    return ntohl(v4.s_addr) >> 24U == 127;
  return host == "localhost" || host == "::1";
}

std::optional<url> parse_url(std::string_view text) {
  if (text.size() > bytes_max || !std::ranges::all_of(text, may_stand_in_url))
    return std::nullopt;
  const auto is_secure = take_scheme(text);
  if (!is_secure)
    return std::nullopt;
  const auto end = std::min(text.find_first_of("/?"), text.size());
  const std::uint16_t usual_port = *is_secure ? 443 : 80;
  auto where = parse_host_port(text.substr(0, end), usual_port);
  if (!where)
    return std::nullopt;
  text.remove_prefix(end);
  const auto mark = std::min(text.find('?'), text.size());
  url out{.is_secure = *is_secure,
          .host = std::move(where->host),
          .port = where->port,
          .path = std::string(text.substr(0, mark)),
          .query = std::string(text.substr(std::min(mark + 1, text.size())))};
  if (out.path.empty())
    out.path += '/';
  return out;
}

} // namespace muster::oidc
