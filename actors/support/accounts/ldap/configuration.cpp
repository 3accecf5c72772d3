#include "actors/support/accounts/ldap/configuration.hpp"

#include <algorithm>
#include <fstream>
#include <iterator>
#include <optional>
#include <string_view>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/host_port.hpp"
#include "actors/core/base/split.hpp"
#include "actors/support/accounts/ldap/text.hpp"

namespace muster::ldap {

namespace {

constexpr std::string_view blanks = " \t";

std::unexpected<error> wrong(std::string_view setting,
                             std::string_view problem) {
  return fail(errc::invalid_argument, "core.auth.ldap." + std::string(setting)
                                          + ": " + std::string(problem));
}

std::optional<server_address> parse_url(std::string_view text) {
  const auto colon = text.find("://");
  const auto scheme = lower_case(text.substr(0, colon));
  const bool is_ldaps = scheme == "ldaps";
  if (colon == text.npos || (!is_ldaps && scheme != "ldap"))
    return std::nullopt;
  text.remove_prefix(colon + 3);
  if (text.ends_with('/'))
    text.remove_suffix(1);
  const std::uint16_t usual_port = is_ldaps ? 636 : 389;
  auto where = parse_host_port(text, usual_port);
  if (!where)
    return std::nullopt;
  return server_address{std::move(where->host), where->port, is_ldaps};
}

result<void> read_servers(configuration& into) {
  for (const auto url : split_trimmed(into.values.urls, blanks, blanks)) {
    auto server = parse_url(url);
    if (!server)
      return wrong("url", "expected URLs such as ldap://HOST:389 or "
                          "ldaps://HOST:636, separated by spaces");
    into.servers.push_back(std::move(*server));
  }
  if (into.servers.empty())
    return wrong("url", "is missing");
  // Otherwise an attacker could disrupt the first server to read passwords.
  const auto secured = std::ranges::count_if(
      into.servers, [](const auto& each) { return each.is_ldaps; });
  if (secured != 0 && secured != std::ssize(into.servers)
      && !into.values.start_tls)
    return wrong("url", "mixing ldaps:// and ldap:// servers requires "
                        "core.auth.ldap.start-tls=true");
  if (!into.values.ca.empty() && secured == 0 && !into.values.start_tls)
    return wrong(
        "ca", "is set, but passwords would be sent to the LDAP server without "
              "TLS; use ldaps:// or set core.auth.ldap.start-tls=true");
  return {};
}

result<void> read_roles(configuration& into) {
  for (const auto rule : split_trimmed(into.values.role_mapping, ";", blanks)) {
    // A group name may contain colons.
    const auto colon = std::min(rule.rfind(':'), rule.size());
    const auto group = normal_dn(std::string(rule.substr(0, colon)));
    const auto role = split_trimmed(rule.substr(colon), ":", blanks);
    if (!group || role.size() != 1)
      return wrong("role-mapping",
                   "expected GROUP:ROLE pairs separated by ';', such as "
                   "cn=ops,dc=example,dc=org:ROLE_ADMIN");
    into.roles.push_back({*group, std::string(role.front())});
  }
  return {};
}

/// Whether the name can be used in a filter without escaping.
bool is_attribute(std::string_view name) {
  return !name.empty() && ascii::is_made_of(name, "-.");
}

bool has_certificate(const std::string& path) {
  std::ifstream in(path);
  const std::string text(std::istreambuf_iterator<char>(in), {});
  return text.find("-----BEGIN CERTIFICATE-----") != text.npos;
}

} // namespace

std::string server_address::text() const {
  const bool is_ipv6 = host.find(':') != host.npos;
  return (is_ldaps ? "ldaps://" : "ldap://")
         + (is_ipv6 ? "[" + host + "]" : host) + ":" + std::to_string(port);
}

std::vector<std::string>
configuration::roles_of(const std::vector<std::string>& groups) const {
  std::vector<std::string> out;
  for (const auto& group : groups)
    for (const auto normal = normal_dn(group); const auto& each : roles)
      if (normal == each.group
          && std::ranges::find(out, each.role) == out.end())
        out.push_back(each.role);
  return out;
}

result<configuration> check(ldap_settings values) {
  configuration out;
  out.values = std::move(values);
  const auto& v = out.values;
  MUSTER_TRY(read_servers(out));
  if (!normal_dn(v.base))
    return wrong("basedc", "expected a DN such as dc=example,dc=org");
  if (v.account.empty())
    return wrong(
        "userDn",
        "is missing; set it to the DN of the account that searches for users");
  // Directories treat an empty password as an anonymous bind and accept it.
  if (v.password.text.empty())
    return wrong("password",
                 "is missing; set it to the password of core.auth.ldap.userDn");
  if (!is_attribute(v.attribute))
    return wrong("filter.prefix", "expected an attribute name such as uid");
  if (v.timeout <= milliseconds::zero())
    return wrong("timeout", "expected a positive number of milliseconds");
  if (!v.ca.empty() && !has_certificate(v.ca))
    return wrong("ca",
                 "the file cannot be read or contains no PEM certificate");
  MUSTER_TRY(read_roles(out));
  return out;
}

} // namespace muster::ldap
