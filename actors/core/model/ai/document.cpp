#include "actors/core/model/ai/document.hpp"

#include <ranges>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/host_port.hpp"
#include "actors/core/base/text.hpp"

namespace muster::model::ai {

namespace {

errc code_of(fault kind) {
  switch (kind) {
  case fault::missing:
  case fault::invalid:
    return errc::invalid_argument;
  case fault::denied:
    return errc::permission_denied;
  case fault::conflict:
    return errc::already_exists;
  case fault::of_node:
    return errc::unavailable;
  default:
    return errc::not_found;
  }
}

} // namespace

void reject(fault kind, std::string text) {
  throw rejection{kind, {code_of(kind), std::move(text)}};
}

object parse_object(std::string_view text, std::string_view subject) {
  auto parsed = parse_value(text);
  if (!parsed.is_object())
    reject(fault::invalid,
           std::string(subject) + " is invalid. Can't be parsed.");
  return std::move(parsed.get_object());
}

std::string text_in(const object& from, std::string_view name) {
  const auto* found = from.if_contains(name);
  if (found && found->is_int64())
    return std::to_string(found->get_int64());
  return found && found->is_string() ? std::string(found->get_string()) : "";
}

const object& object_of(const value& from) {
  static const object none;
  return from.is_object() ? from.get_object() : none;
}

const object& object_in(const object& from, std::string_view name) {
  static const value none;
  const auto* found = from.if_contains(name);
  return object_of(found ? *found : none);
}

const array& array_in(const object& from, std::string_view name) {
  static const array none;
  const auto* found = from.if_contains(name);
  return found && found->is_array() ? found->get_array() : none;
}

bool flag_in(const object& from, std::string_view name, bool fallback) {
  const auto* found = from.if_contains(name);
  return found && found->is_bool() ? found->get_bool() : fallback;
}

bool has(const object& from, std::string_view name) {
  const auto* found = from.if_contains(name);
  return found && !found->is_null();
}

object& object_at(object& in, std::string_view name) {
  auto& member = in[name];
  return member.is_object() ? member.get_object() : member.emplace_object();
}

array& array_at(object& in, std::string_view name) {
  auto& member = in[name];
  return member.is_array() ? member.get_array() : member.emplace_array();
}

void copy_members(object& to, const object& from, member_names names) {
  for (const auto name : names) {
    if (has(from, name))
      to[name] = from.at(name);
    else
      to.stable_erase(name);
  }
}

void check_word(std::string_view subject, std::string_view word,
                std::size_t bytes_max, std::string_view signs) {
  if (word.empty())
    reject(fault::missing,
           "Required parameter " + in_backticks(subject) + " not present");
  if (word.size() > bytes_max || !ascii::is_made_of(word, signs))
    reject(fault::invalid, in_backticks(subject) + " must have at most "
                               + std::to_string(bytes_max)
                               + " letters, digits or characters from "
                               + in_backticks(signs));
}

void check_version(std::string_view version) {
  check_word("version", version, 64, "._-");
}

std::string in_backticks(std::string_view name) {
  std::string out(1, '`');
  return out.append(name).append(1, '`');
}

const object* find_version(const array& rows, std::string_view version) {
  for (const auto& row : rows)
    if (text_in(object_of(row), "version") == version)
      return row.if_object();
  return nullptr;
}

bool has_version(const object& index, std::string_view version) {
  return find_version(array_in(index, "versionDetails"), version) != nullptr;
}

std::string latest_without(const object& index, std::string_view removed) {
  auto latest = text_in(index, "latestPublishedVersion");
  if (latest != removed)
    return latest;
  for (const auto& row : std::views::reverse(array_in(index, "versionDetails")))
    if (auto its = text_in(object_of(row), "version"); its != removed)
      return its;
  return {};
}

object& version_row(array& rows, std::string_view version) {
  for (auto& row : rows)
    if (row.is_object() && text_in(row.get_object(), "version") == version)
      return row.get_object();
  if (rows.size() >= versions_max)
    reject(fault::invalid, "an entry has at most "
                               + std::to_string(versions_max) + " versions");
  auto& made = rows.emplace_back(object()).get_object();
  made["version"] = version;
  return made;
}

std::vector<std::string> erase_versions(array& rows, std::string_view version) {
  std::vector<std::string> gone;
  array kept;
  for (auto& row : rows) {
    auto its = text_in(object_of(row), "version");
    if (version.empty() || its == version)
      gone.push_back(std::move(its));
    else
      kept.push_back(std::move(row));
  }
  rows = std::move(kept);
  return gone;
}

naming::instance instance_at(const object& endpoint) {
  const auto host = parse_host(text_in(endpoint, "address"));
  if (!host)
    reject(fault::invalid, "`address` must be a host name or an IP address");
  const auto port = parse_number<std::uint16_t>(text_in(endpoint, "port"));
  if (!port)
    reject(fault::invalid, "`port` must be between 0 and 65535");
  naming::instance out;
  out.ip = *host;
  out.port = *port;
  return out;
}

} // namespace muster::model::ai
