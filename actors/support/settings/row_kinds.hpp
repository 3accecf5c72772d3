#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/host_port.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "actors/support/settings/row.hpp"
#include "actors/support/settings/values.hpp"

/// Helpers that declare a server setting (a `row`) by type: number, flag, file
/// and so on. `Path` is the chain of member pointers that leads to the value.
namespace muster::keys::kinds {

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

constexpr row with_setter(std::string_view names, row::setter set,
                          std::string_view shape) {
  return {
      .names = names, .does = effect::effective, .set = set, .shape = shape};
}

/// A value from `low` to `high` as `Parse` reads it, stored times `Unit`.
template <auto Parse, std::uint64_t Unit, auto... Path>
constexpr row ranged(std::string_view names, std::uint64_t low,
                     std::uint64_t high, std::string_view shape) {
  constexpr auto set = [](setting_groups& into, std::string_view text,
                          const row& key) {
    const auto value = Parse(text);
    if (!value || *value < key.low || *value > key.high)
      return false;
    put(member_at<Path...>(into), *value * Unit);
    return true;
  };
  return {.names = names,
          .does = effect::effective,
          .set = set,
          .low = low,
          .high = high,
          .shape = shape};
}

/// An integer. For a duration member, it counts that duration's unit.
template <auto... Path>
constexpr row number(std::string_view names, std::uint64_t low,
                     std::uint64_t high) {
  return ranged<&parse_number<std::uint64_t>, 1, Path...>(names, low, high,
                                                          "a number");
}

template <auto... Path>
constexpr row size(std::string_view names, std::uint64_t low,
                   std::uint64_t high) {
  auto key = ranged<&values::size, 1, Path...>(
      names, low, high, "a size (in bytes, or with a unit: 512KB, 10MB)");
  key.is_size = true;
  return key;
}

/// A number of MiB for a member in bytes.
template <auto... Path>
constexpr row mebibytes(std::string_view names, std::uint64_t low,
                        std::uint64_t high) {
  return ranged<&parse_number<std::uint64_t>, mib, Path...>(names, low, high,
                                                            "a number of MiB");
}

template <auto... Path>
constexpr row flag(std::string_view names, effect does = effect::effective) {
  constexpr auto set = [](setting_groups& into, std::string_view text,
                          const row&) {
    const auto value = values::flag(text);
    if (value)
      member_at<Path...>(into) = *value;
    return value.has_value();
  };
  return {.names = names, .does = does, .set = set, .shape = "true or false"};
}

template <auto... Path>
constexpr row choice(std::string_view names, std::string_view choices) {
  constexpr auto set = [](setting_groups& into, std::string_view text,
                          const row& key) {
    const auto word = ascii::lower(text);
    for (auto each : split(key.choices, '|')) {
      const auto equal = each.find('=');
      if (each.substr(0, equal) != word)
        continue;
      member_at<Path...>(into) =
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

/// A text that `Parse` accepts. If the result is a text, that is kept instead.
template <auto Parse, auto... Path>
constexpr row parsed(std::string_view names, std::string_view shape) {
  constexpr auto set = [](setting_groups& into, std::string_view text,
                          const row&) {
    const auto value = Parse(text);
    if (!value)
      return false;
    if constexpr (std::convertible_to<decltype(*value), std::string_view>)
      text = *value;
    member_at<Path...>(into) = std::string(text);
    return true;
  };
  return with_setter(names, set, shape);
}

template <auto... Path>
constexpr row address(std::string_view names) {
  return parsed<&values::ip_address, Path...>(names, "an IP address");
}

template <auto... Path>
constexpr row host(std::string_view names) {
  return parsed<&parse_host, Path...>(names, "a host name or an IP address");
}

/// Unlike `parse_host`, this refuses a mistyped IP address or one with a port.
inline std::optional<std::string> parse_address_or_name(std::string_view text) {
  const bool is_name =
      !text.contains(':') && text.find_first_not_of("0123456789.") != text.npos;
  auto ip = values::ip_address(text);
  return !ip && is_name ? parse_host(text) : ip;
}

template <auto... Path>
constexpr row address_or_name(std::string_view names) {
  return parsed<&parse_address_or_name, Path...>(
      names, "an IP address or a host name, without a port");
}

/// Names between commas; true is kept as `*`, and false as none. Other words
/// for a flag, such as 1, may be names.
template <auto... Path>
constexpr row some_or_all(std::string_view names) {
  constexpr auto set = [](setting_groups& into, std::string_view text,
                          const row&) {
    const auto word = ascii::lower(text);
    member_at<Path...>(into) = word == "true"    ? "*"
                               : word == "false" ? ""
                                                 : text;
    return true;
  };
  return with_setter(names, set, "comma-separated names, true or false");
}

template <auto... Path>
constexpr row prefix(std::string_view names) {
  return parsed<&values::path_prefix, Path...>(
      names, "a path of letters, digits and / _ - .");
}

template <auto... Path>
constexpr row text(std::string_view names) {
  constexpr auto set = [](setting_groups& into, std::string_view value,
                          const row&) {
    member_at<Path...>(into) = std::string(value);
    return true;
  };
  return with_setter(names, set, "a string");
}

/// A file, maybe as Spring writes it: "file:/path".
template <auto... Path>
constexpr row file(std::string_view names) {
  constexpr auto set = [](setting_groups& into, std::string_view value,
                          const row&) {
    for (const std::string_view prefix : {"file://", "file:"})
      if (value.starts_with(prefix)) {
        value.remove_prefix(prefix.size());
        break;
      }
    member_at<Path...>(into) = std::string(value);
    return !value.starts_with("classpath:");
  };
  return with_setter(names, set, "a file path");
}

template <auto... Path>
constexpr row hidden_text(std::string_view names) {
  constexpr auto set = [](setting_groups& into, std::string_view value,
                          const row&) {
    member_at<Path...>(into).text = std::string(value);
    return true;
  };
  return {.names = names,
          .does = effect::effective,
          .set = set,
          .shape = "a string",
          .hidden = true};
}

/// A comma-separated list whose elements must all satisfy `Good`.
template <bool (*Good)(std::string_view), auto... Path>
constexpr row list(std::string_view names, std::string_view shape) {
  constexpr auto set = [](setting_groups& into, std::string_view value,
                          const row&) {
    member_at<Path...>(into) = std::string(value);
    for (const auto each : split(value, ','))
      if (const auto one = ascii::trim_space(each); !one.empty() && !Good(one))
        return false;
    return true;
  };
  return with_setter(names, set, shape);
}

inline bool is_domain(std::string_view text) {
  constexpr std::size_t label_max = 63;
  for (const auto label : split(text, '.'))
    if (label.empty() || label.size() > label_max)
      return false;
  return parse_host(text) && !values::ip_address(text);
}

inline bool is_network(std::string_view text) {
  const auto parts = split(text, '/');
  const std::uint64_t bits = text.contains(':') ? 128 : 32;
  return !parts.empty() && parts.size() <= 2 && values::ip_address(parts[0])
         && (parts.size() == 1
             || parse_number<std::uint64_t>(parts[1]).value_or(bits + 1)
                    <= bits);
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

constexpr row protection(row key, std::string_view stock_value = {}) {
  key.is_protection = true;
  key.stock_value = stock_value;
  return key;
}

constexpr row security(row key) {
  key.is_security = true;
  return key;
}

constexpr row needs_value(row key) {
  key.needs_value = true;
  return key;
}

constexpr row may_be_empty(row key) {
  key.may_be_empty = true;
  return key;
}

constexpr row later(std::string_view names, std::string_view inert = {}) {
  return {.names = names, .does = effect::later, .inert = inert};
}

constexpr row later_secret(std::string_view names) {
  return {.names = names, .does = effect::later, .hidden = true};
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
