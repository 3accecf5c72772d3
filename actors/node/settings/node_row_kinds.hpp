#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/host_port.hpp"
#include "actors/core/base/split.hpp"
#include "actors/node/settings/keys.hpp"
#include "actors/support/settings/row_kinds.hpp"

/// Helpers that declare the node's OpenTelemetry, LDAP, CORS and SQL settings.
namespace muster::keys::kinds {

using s = settings;

constexpr row otel(std::string_view names) {
  constexpr auto set = [](setting_groups& into, std::string_view value,
                          const row& key) {
    into.edit<settings>()
        .otel[std::string(key.names.substr(0, key.names.find('|')))] = value;
    return true;
  };
  return {.names = names,
          .does = effect::effective,
          .set = set,
          .shape = "a string",
          .hidden = true};
}

/// The LDAP bind user. Nacos has two such settings, whose names differ in
/// the case of a letter; it does not use the other one, a pattern with a `{0}`.
template <auto... Path>
constexpr row account(std::string_view names) {
  constexpr auto set = [](setting_groups& into, std::string_view value,
                          const row&) {
    if (!value.contains("{0}"))
      member_at<Path...>(into) = std::string(value);
    return true;
  };
  return with_setter(names, set, "a string");
}

/// As a browser sends it in `Origin`, or `*`.
inline bool is_origin(std::string_view text) {
  const auto scheme = text.find("://");
  if (scheme == std::string_view::npos || scheme == 0)
    return text == "*";
  text.remove_prefix(scheme + 3);
  if (text.ends_with('/'))
    text.remove_suffix(1);
  return !text.contains('*') && !text.contains('/')
         && parse_host_port(text, 80);
}

inline std::optional<std::string_view> parse_origins(std::string_view text) {
  for (const auto each : split(text, ','))
    if (const auto one = ascii::trim_space(each);
        !one.empty() && !is_origin(one))
      return std::nullopt;
  return text;
}

constexpr row database(row key) {
  key.missing = no_database;
  return key;
}

} // namespace muster::keys::kinds
