#include "actors/core/base/database_url.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/percent.hpp"
#include "actors/core/base/split.hpp"

namespace muster {

namespace {

std::string tls_mode_of(const std::string& word) {
  static constexpr std::pair<std::string_view, const char*> of_mysql[] = {
      {"DISABLED", "disable"},
      {"PREFERRED", "prefer"},
      {"REQUIRED", "require"},
      {"VERIFY_CA", "verify-ca"},
      {"VERIFY_IDENTITY", "verify-full"},
      {"TRUST", "require"}};
  for (const auto& [theirs, ours] : of_mysql)
    if (ascii::equal_ignoring_case(word, theirs))
      return ours;
  return word;
}

using url_parameters = std::map<std::string_view, std::string>;

/// Returns the mode that the parameters older than `sslMode` select, or "".
std::string tls_mode_of_switches(url_parameters given, bool is_mysql) {
  const auto is_on = [&given](std::string_view name) {
    return given.contains(name) && given[name] != "false";
  };
  if (is_on("ssl"))
    return "verify-full";
  if (!is_mysql)
    return is_on("useSSL") ? "require" : "";
  if (!is_on("useSSL") && (given.contains("useSSL") || given.contains("ssl")))
    return "disable";
  if (is_on("verifyServerCertificate"))
    return "verify-ca";
  return is_on("useSSL") || is_on("requireSSL") ? "require" : "";
}

void take_parameter(std::string_view name, const std::string& value,
                    database_url& url) {
  const std::pair<std::string_view, std::string*> plain[] = {
      {"user", &url.user},
      {"password", &url.password.text},
      {"currentSchema", &url.schema},
      {"serverTimezone", &url.time_zone},
      {"sslrootcert", &url.tls_ca},
      {"sslcert", &url.tls_certificate},
      {"sslkey", &url.tls_key}};
  for (const auto& [known, into] : plain)
    if (name == known)
      *into = value;
  if (name == "sslmode" || name == "sslMode" || name == "ssl-mode")
    url.tls_mode = tls_mode_of(value);
}

} // namespace

result<database_url> parse_database_url(std::string_view text) {
  database_url url;
  if (text.starts_with("jdbc:"))
    take_until(text, ':');
  const auto scheme = text.substr(0, text.find("://"));
  text.remove_prefix(std::min(scheme.size() + 3, text.size()));
  std::uint16_t usual_port = 5432;
  if (scheme == "mysql" || scheme == "mariadb") {
    url.kind = database_url::product::mysql;
    usual_port = 3306;
  } else if (scheme != "postgres" && scheme != "postgresql") {
    return fail(errc::invalid_argument,
                "the URL must start with postgresql:// or mysql://");
  }
  auto path = take_until(text, '?');
  if (const auto at = path.rfind('@'); at != path.npos) {
    auto who = path.substr(0, at);
    url.user = percent_decode(take_until(who, ':'));
    url.password.text = percent_decode(who);
    path.remove_prefix(at + 1);
  }
  auto hosts = take_until(path, '/');
  do {
    auto host = parse_host_port(take_until(hosts, ','), usual_port);
    if (!host)
      return fail(errc::invalid_argument, "the URL has no host or host:port");
    url.hosts.push_back(std::move(*host));
  } while (!hosts.empty());
  url.name = percent_decode(path);
  if (url.name.empty())
    return fail(errc::invalid_argument, "the URL has no database name");
  url_parameters given;
  while (!text.empty()) {
    auto value = take_until(text, '&');
    const auto name = take_until(value, '=');
    given[name] = percent_decode(value);
    take_parameter(name, given[name], url);
  }
  if (url.tls_mode.empty())
    url.tls_mode = tls_mode_of_switches(
        std::move(given), url.kind == database_url::product::mysql);
  return url;
}

std::optional<database_url> mirror_url(std::string_view text,
                                       bool allows_mysql) {
  auto url = parse_database_url(text);
  if (!url || (url->kind == database_url::product::mysql && !allows_mysql))
    return std::nullopt;
  return std::move(*url);
}

const char* product_name(const database_url& url) {
  return url.kind == database_url::product::mysql ? "mysql" : "postgresql";
}

std::string posix_time_zone(std::string_view zone) {
  auto offset = zone;
  if (offset.starts_with("GMT") || offset.starts_with("UTC"))
    offset.remove_prefix(3);
  if (!offset.starts_with('+') && !offset.starts_with('-'))
    return std::string(zone);
  std::string out = offset[0] == '+' ? "UTC-" : "UTC+";
  offset.remove_prefix(1);
  if (offset.size() == 4 && !offset.contains(':'))
    return out.append(offset.substr(0, 2)).append(":").append(offset.substr(2));
  return out.append(offset);
}

} // namespace muster
