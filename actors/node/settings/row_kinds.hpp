#pragma once

#include <algorithm>
#include <cctype>
#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/base/host_port.hpp"
#include "actors/node/settings/keys.hpp"
#include "actors/settings/values.hpp"

/// The kinds of rows that the table of settings is written with.
namespace muster::keys::kinds {

using s = settings;
constexpr std::uint64_t mib = 1024ULL * 1024;
constexpr std::uint64_t day_ms = 24ULL * 3600 * 1000;
constexpr std::uint64_t second_max = day_ms / 1000;
constexpr std::uint64_t many = 1000000;

template <class Member>
void put(Member& member, std::uint64_t value) {
  if constexpr (std::integral<Member>)
    member = static_cast<Member>(value);
  else if constexpr (requires { member.emplace(); })
    put(member.emplace(), value);
  else
    member = Member{static_cast<typename Member::rep>(value)};
}

/// A whole number, also of a duration's own unit.
template <auto Group, auto Member>
constexpr row number(std::string_view names, std::uint64_t low,
                     std::uint64_t high) {
  constexpr auto set = [](s& into, std::string_view text, const row& key) {
    const auto value = values::number(text);
    if (!value || *value < key.low || *value > key.high)
      return false;
    put(into.*Group.*Member, *value);
    return true;
  };
  return {.names = names,
          .does = effect::effective,
          .set = set,
          .low = low,
          .high = high,
          .shape = "a number"};
}

template <auto Group, auto Member>
constexpr row size(std::string_view names, std::uint64_t low,
                   std::uint64_t high) {
  constexpr auto set = [](s& into, std::string_view text, const row& key) {
    const auto value = values::size(text);
    if (!value || *value < key.low || *value > key.high)
      return false;
    put(into.*Group.*Member, *value);
    return true;
  };
  return {.names = names,
          .does = effect::effective,
          .set = set,
          .low = low,
          .high = high,
          .shape = "a size (in bytes, or with a unit: 512KB, 10MB)"};
}

/// A number of MiB for a member in bytes.
template <auto Group, auto Member>
constexpr row mebibytes(std::string_view names, std::uint64_t low,
                        std::uint64_t high) {
  constexpr auto set = [](s& into, std::string_view text, const row& key) {
    const auto value = values::number(text);
    if (!value || *value < key.low || *value > key.high)
      return false;
    put(into.*Group.*Member, *value * mib);
    return true;
  };
  return {.names = names,
          .does = effect::effective,
          .set = set,
          .low = low,
          .high = high,
          .shape = "a number of MiB"};
}

template <auto Group, auto Member>
constexpr row flag(std::string_view names, effect does = effect::effective) {
  constexpr auto set = [](s& into, std::string_view text, const row&) {
    const auto value = values::flag(text);
    if (value)
      into.*Group.*Member = *value;
    return value.has_value();
  };
  return {.names = names, .does = does, .set = set, .shape = "true or false"};
}

template <auto Group, auto Member>
constexpr row choice(std::string_view names, std::string_view choices) {
  constexpr auto set = [](s& into, std::string_view text, const row& key) {
    const auto word = values::lower(text);
    for (auto each : values::split(key.choices, '|')) {
      const auto equal = each.find('=');
      if (each.substr(0, equal) != word)
        continue;
      into.*Group.*Member =
          equal == std::string_view::npos ? each : each.substr(equal + 1);
      return true;
    }
    return false;
  };
  return {.names = names,
          .does = effect::effective,
          .set = set,
          .choices = choices};
}

template <auto Group, auto Member>
constexpr row address(std::string_view names) {
  constexpr auto set = [](s& into, std::string_view text, const row&) {
    auto value = values::ip_address(text);
    if (value)
      into.*Group.*Member = std::move(*value);
    return value.has_value();
  };
  return {.names = names,
          .does = effect::effective,
          .set = set,
          .shape = "an IP address"};
}

template <auto Group, auto Member>
constexpr row host(std::string_view names) {
  constexpr auto set = [](s& into, std::string_view text, const row&) {
    auto value = parse_host(text);
    if (value)
      into.*Group.*Member = std::move(*value);
    return value.has_value();
  };
  return {.names = names,
          .does = effect::effective,
          .set = set,
          .shape = "a host name or an IP address"};
}

/// Unlike `host`, this refuses a mistyped IP address or one with a port.
template <auto Group, auto Member>
constexpr row address_or_name(std::string_view names) {
  constexpr auto set = [](s& into, std::string_view text, const row&) {
    auto value = values::ip_address(text);
    if (!value && !text.contains(':')
        && text.find_first_not_of("0123456789.") != std::string_view::npos)
      value = parse_host(text);
    if (value)
      into.*Group.*Member = std::move(*value);
    return value.has_value();
  };
  return {.names = names,
          .does = effect::effective,
          .set = set,
          .shape = "an IP address or a host name, without a port"};
}

/// Names between commas; true is kept as `*`, and false as none. Other words
/// for a flag, such as 1, may be names.
template <auto Group, auto Member>
constexpr row some_or_all(std::string_view names) {
  constexpr auto set = [](s& into, std::string_view text, const row&) {
    const auto word = values::lower(text);
    into.*Group.*Member = word == "true" ? "*" : word == "false" ? "" : text;
    return true;
  };
  return {.names = names,
          .does = effect::effective,
          .set = set,
          .shape = "comma-separated names, true or false"};
}

template <auto Group, auto Member>
constexpr row prefix(std::string_view names) {
  constexpr auto set = [](s& into, std::string_view text, const row&) {
    auto value = values::path_prefix(text);
    if (value)
      into.*Group.*Member = std::move(*value);
    return value.has_value();
  };
  return {.names = names,
          .does = effect::effective,
          .set = set,
          .shape = "a path of letters, digits and / _ - ."};
}

template <auto Group, auto Member>
constexpr row text(std::string_view names) {
  constexpr auto set = [](s& into, std::string_view value, const row&) {
    into.*Group.*Member = std::string(value);
    return true;
  };
  return {.names = names,
          .does = effect::effective,
          .set = set,
          .shape = "a string"};
}

/// A text that `Parse` accepts. If the result is a text, that is kept instead.
template <auto Group, auto Member, auto Parse>
constexpr row parsed(std::string_view names, std::string_view shape) {
  constexpr auto set = [](s& into, std::string_view text, const row&) {
    const auto value = Parse(text);
    if (!value)
      return false;
    if constexpr (std::convertible_to<decltype(*value), std::string_view>)
      text = *value;
    into.*Group.*Member = std::string(text);
    return true;
  };
  return {
      .names = names, .does = effect::effective, .set = set, .shape = shape};
}

/// A file, maybe as Spring writes it: "file:/path".
template <auto Group, auto Member>
constexpr row file(std::string_view names) {
  constexpr auto set = [](s& into, std::string_view value, const row&) {
    for (const std::string_view prefix : {"file://", "file:"})
      if (value.starts_with(prefix)) {
        value.remove_prefix(prefix.size());
        break;
      }
    into.*Group.*Member = std::string(value);
    return !value.starts_with("classpath:");
  };
  return {.names = names,
          .does = effect::effective,
          .set = set,
          .shape = "a file path"};
}

template <auto Group, auto Member>
constexpr row hidden_text(std::string_view names) {
  constexpr auto set = [](s& into, std::string_view value, const row&) {
    (into.*Group.*Member).text = std::string(value);
    return true;
  };
  return {.names = names,
          .does = effect::effective,
          .set = set,
          .shape = "a string",
          .hidden = true};
}

constexpr row otel(std::string_view names) {
  constexpr auto set = [](s& into, std::string_view value, const row& key) {
    into.otel[std::string(key.names.substr(0, key.names.find('|')))] = value;
    return true;
  };
  return {.names = names,
          .does = effect::effective,
          .set = set,
          .shape = "a string",
          .hidden = true};
}

/// Who searches a directory. Nacos has two such settings, whose names differ in
/// the case of a letter; it does not use the other one, a pattern with a `{0}`.
template <auto Group, auto Member>
constexpr row account(std::string_view names) {
  constexpr auto set = [](s& into, std::string_view value, const row&) {
    if (!value.contains("{0}"))
      into.*Group.*Member = std::string(value);
    return true;
  };
  return {.names = names,
          .does = effect::effective,
          .set = set,
          .shape = "a string"};
}

/// Texts between commas, each of which `Good` takes.
template <auto Group, auto Member, bool (*Good)(std::string_view)>
constexpr row list(std::string_view names, std::string_view shape) {
  constexpr auto set = [](s& into, std::string_view value, const row&) {
    into.*Group.*Member = std::string(value);
    for (const auto each : values::split(value, ','))
      if (const auto one = values::trim(each); !one.empty() && !Good(one))
        return false;
    return true;
  };
  return {
      .names = names, .does = effect::effective, .set = set, .shape = shape};
}

inline bool is_domain(std::string_view text) {
  constexpr std::size_t label_max = 63;
  for (const auto label : values::split(text, '.'))
    if (label.empty() || label.size() > label_max)
      return false;
  return parse_host(text) && !values::ip_address(text);
}

inline bool is_env_name(std::string_view text) {
  return text.size() <= 32 && std::ranges::all_of(text, [](unsigned char c) {
           return std::isalnum(c) != 0 || c == '-' || c == '_';
         });
}

inline bool is_time_of_service(std::string_view text) {
  const auto parts = values::split(text, '=');
  return parts.size() == 2 && !values::trim(parts[0]).empty()
         && values::number(values::trim(parts[1])).value_or(second_max + 1)
                <= second_max;
}

inline bool is_network(std::string_view text) {
  const auto parts = values::split(text, '/');
  const std::uint64_t bits = text.contains(':') ? 128 : 32;
  return !parts.empty() && parts.size() <= 2 && values::ip_address(parts[0])
         && (parts.size() == 1
             || values::number(parts[1]).value_or(bits + 1) <= bits);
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
  for (const auto each : values::split(text, ','))
    if (const auto one = values::trim(each); !one.empty() && !is_origin(one))
      return std::nullopt;
  return text;
}

inline bool is_resolver(std::string_view text) {
  const auto where = parse_host_port(text, 53);
  return where && values::ip_address(where->host);
}

/// The row's value is checked and kept, but nothing acts on it yet.
constexpr row not_yet(row key, std::string_view inert = {}) {
  key.does = effect::later;
  key.inert = inert;
  return key;
}

constexpr row lenient(row key, std::string_view means_zero = {}) {
  key.means_zero = means_zero;
  key.is_lenient = true;
  return key;
}

constexpr row later(std::string_view names, std::string_view inert = {}) {
  return {.names = names, .does = effect::later, .inert = inert};
}

constexpr row later_secret(std::string_view names) {
  return {.names = names, .does = effect::later, .hidden = true};
}

constexpr row database(row key) {
  key.missing = no_database;
  return key;
}

/// `warning` says what Muster does instead.
constexpr row explained(row key, std::string_view warning) {
  key.missing = warning;
  return key;
}

constexpr row accepted(std::string_view names) {
  return {.names = names};
}

constexpr row refused(std::string_view names, std::string_view inert) {
  return {.names = names, .does = effect::refused, .inert = inert};
}

} // namespace muster::keys::kinds
