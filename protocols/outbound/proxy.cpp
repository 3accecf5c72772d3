#include "protocols/outbound/proxy.hpp"

#include <array>
#include <cstdint>
#include <cstdlib>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/host_port.hpp"
#include "actors/core/base/ip_address.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "protocols/outbound/urls.hpp"

namespace muster::outbound {

namespace {

/// IPv4 addresses are mapped into IPv6.
using ip_bytes = std::array<std::uint8_t, 16>;

std::optional<ip_bytes> parse_ip(std::string_view text) {
  return ip_address::parse(text.substr(0, text.find('%')))
      .transform(&ip_address::as_ipv6);
}

bool is_in_range(const ip_bytes& ip, std::string_view range) {
  const auto base = take_until(range, '/');
  const auto first = parse_ip(base);
  const auto length = parse_number<std::uint8_t>(range);
  const unsigned bits = length.value_or(0) + (base.contains(':') ? 0U : 96U);
  if (!first || !length || bits > 128)
    return false;
  for (unsigned bit = 0; bit < bits; ++bit)
    if (((ip[bit / 8] ^ (*first)[bit / 8]) & (0x80U >> (bit % 8))) != 0)
      return false;
  return true;
}

bool matches_exception(const http_url& target, std::string_view entry) {
  const auto ip = parse_ip(target.host);
  if (entry == "*")
    return true;
  if (entry.contains('/'))
    return ip && is_in_range(*ip, entry);
  if (entry.starts_with("*."))
    entry.remove_prefix(1);
  const auto named = parse_host_port(entry, target.port);
  if (!named || named->port != target.port)
    return false;
  if (ip)
    return ip == parse_ip(named->host);
  if (named->host.starts_with('.'))
    return target.host.ends_with(named->host);
  return target.host == named->host || target.host.ends_with('.' + named->host);
}

std::string first_variable(const char* name, const char* alternative) {
  for (const char* each : {name, alternative})
    // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing changes the environment
    if (const char* value = std::getenv(each); value != nullptr && *value != 0)
      return value;
  return {};
}

} // namespace

bool is_this_machine(const std::string& host) {
  const auto ip = parse_ip(host);
  if (!ip)
    return host == "localhost" || host == "localhost.";
  return is_in_range(*ip, "127.0.0.0/8") || is_in_range(*ip, "0.0.0.0/32")
         || is_in_range(*ip, "::/127");
}

const proxy_rules& proxy_rules::from_environment() {
  static const proxy_rules rules{first_variable("HTTP_PROXY", "http_proxy"),
                                 first_variable("HTTPS_PROXY", "https_proxy"),
                                 first_variable("NO_PROXY", "no_proxy")};
  return rules;
}

result<std::optional<http_url>>
proxy_rules::proxy_for(const http_url& target) const {
  const auto& chosen = target.is_secure ? https_proxy : http_proxy;
  if (chosen.empty() || is_this_machine(target.host))
    return std::nullopt;
  for (std::string_view list = no_proxy; !list.empty();)
    if (matches_exception(target, ascii::trim(take_until(list, ','))))
      return std::nullopt;
  auto proxy =
      parse_lenient_url(chosen.contains("://") ? chosen : "http://" + chosen);
  // The value is not shown because it may contain a password.
  if (!proxy || proxy->is_secure)
    return fail(errc::invalid_argument,
                std::string(target.is_secure ? "HTTPS_PROXY" : "HTTP_PROXY")
                    + " must have the form http://[user:password@]host:port; "
                      "correct it, or add this host to NO_PROXY");
  return proxy;
}

} // namespace muster::outbound
