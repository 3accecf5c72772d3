#include "tools/musterctl/conflux/documents.hpp"

#include <algorithm>
#include <cctype>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <yaml-cpp/yaml.h>

#include "actors/core/base/lines.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "tools/musterctl/io/shown_text.hpp"

namespace muster::ctl::conflux {

namespace {

json::value scalar_of(const YAML::Node& node) {
  const auto& text = node.Scalar();
  if (node.Tag() != "?")
    return json::string(text);
  if (text == "true" || text == "false")
    return text == "true";
  if (const auto whole = parse_number<std::int64_t>(text);
      whole && std::to_string(*whole) == text)
    return *whole;
  return json::string(text);
}

/// Aliases can expand exponentially or form a cycle, so `room` limits the
/// number of nodes.
json::value value_of(const YAML::Node& node, int depth, int& room) {
  if (depth > 32 || --room < 0)
    refuse("the document is too large or nested too deeply");
  if (node.IsScalar())
    return scalar_of(node);
  if (node.IsSequence()) {
    json::array all;
    for (const auto& each : node)
      all.push_back(value_of(each, depth + 1, room));
    return all;
  }
  if (!node.IsMap())
    return nullptr;
  json::object all;
  for (const auto& each : node) {
    const auto& name = each.first.Scalar();
    if (!all.emplace(name, value_of(each.second, depth + 1, room)).second)
      refuse("line " + std::to_string(each.first.Mark().line + 1) + ": '" + name
             + "' is given twice");
  }
  return all;
}

/// Omits the quotes if no YAML parser could misread the key.
std::string yaml_key(const std::string& name) {
  const auto is_plain = [](char c) {
    return (c >= 'a' && c <= 'z') || c == '_';
  };
  static const std::vector<std::string> words{
      "", "y", "n", "yes", "no", "on", "off", "true", "false", "null"};
  return std::ranges::all_of(name, is_plain)
                 && std::ranges::count(words, name) == 0
             ? name
             : printable(json::serialize(json::string(name)));
}

bool has_parts(const json::value& what) {
  return what.is_object() ? !what.get_object().empty() : !list_of(what).empty();
}

/// The first line continues the last line of `out`.
void write_yaml(std::string& out, const json::value& what, std::size_t depth) {
  if (!has_parts(what)) {
    out += printable(json::serialize(what)) + '\n';
    return;
  }
  const auto indent = [&] { out.append(out.ends_with('\n') ? depth : 0, ' '); };
  if (what.is_array()) {
    for (const auto& each : what.get_array()) {
      indent();
      out += "- ";
      write_yaml(out, each, depth + 2);
    }
    return;
  }
  for (const auto& each : what.get_object()) {
    indent();
    out += yaml_key(each.key()) + (has_parts(each.value()) ? ":\n" : ": ");
    write_yaml(out, each.value(), depth + 2);
  }
}

std::string trimmed(const std::string& text) {
  const auto first = text.find_first_not_of(" \t");
  return first == std::string::npos
             ? ""
             : text.substr(first, text.find_last_not_of(" \t") + 1 - first);
}

} // namespace

const json::value& member(const json::value& of, std::string_view name) {
  static const json::value none;
  const auto* found =
      of.is_object() ? of.get_object().if_contains(name) : nullptr;
  return found == nullptr ? none : *found;
}

const json::array& list_of(const json::value& what) {
  static const json::array none;
  return what.is_array() ? what.get_array() : none;
}

std::string text_of(const json::value& what) {
  if (what.is_string())
    return std::string(what.get_string());
  return what.is_null() ? "" : json::serialize(what);
}

std::int64_t number_at(const json::value& of, std::string_view name) {
  return parse_number<std::int64_t>(text_at(of, name)).value_or(0);
}

std::string pairs_text(const json::value& mapping) {
  std::string out;
  if (mapping.is_object())
    for (const auto& each : mapping.get_object())
      out += (out.empty() ? "" : ",") + std::string(each.key()) + '='
             + text_of(each.value());
  return out;
}

json::object pairs_in(const std::vector<std::string>& words,
                      const std::string& flag) {
  json::object out;
  for (const auto& word : words)
    for (std::size_t from = 0; from < word.size();) {
      const auto pair = word.substr(from, word.find(',', from) - from);
      from += pair.size() + 1;
      const auto sign = pair.find('=');
      const auto name = trimmed(pair.substr(0, sign));
      if (sign == std::string::npos || name.empty())
        refuse(flag + ": '" + pair + "' is not NAME=VALUE");
      if (!out.emplace(name, trimmed(pair.substr(sign + 1))).second)
        refuse(flag + ": '" + name + "' is given twice");
    }
  return out;
}

void check_encoding(std::string_view bytes) {
  if (bytes.starts_with("\xFF\xFE") || bytes.starts_with("\xFE\xFF"))
    refuse("the file is UTF-16; save it as UTF-8");
  if (const auto good = bytes.substr(0, utf8_prefix(bytes)); good != bytes)
    refuse("line " + std::to_string(std::ranges::count(good, '\n') + 1)
           + " is not UTF-8; save it in that encoding");
}

std::string plain_text(std::string_view bytes) {
  check_encoding(bytes);
  if (bytes.starts_with("\xEF\xBB\xBF"))
    bytes.remove_prefix(3);
  std::string out;
  for (const char c : bytes) {
    if (c == '\n' && out.ends_with('\r'))
      out.pop_back();
    out += c;
  }
  return out;
}

json::value from_yaml(const std::string& text) {
  try {
    auto lines = text;
    replace_lone_cr(lines);
    const auto all = YAML::LoadAll(lines);
    if (all.size() > 1)
      refuse("the file has more than one YAML document");
    int room = 100'000;
    return all.empty() ? json::value() : value_of(all.front(), 0, room);
  } catch (const YAML::Exception& broken) {
    refuse("line " + std::to_string(broken.mark.line + 1) + ": " + broken.msg);
  }
}

std::string to_yaml(const json::value& what) {
  std::string out;
  write_yaml(out, what, 0);
  return out;
}

std::string shown_as(const std::string& output, const json::value& what,
                     const std::vector<std::string>& columns) {
  if (output == "json")
    return printable(json::serialize(what)) + '\n';
  if (output == "yaml")
    return to_yaml(what);
  text_table table{columns, {}};
  for (auto& name : table.names)
    for (auto& c : name)
      c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  const auto add = [&](const json::value& from) {
    auto& row = table.rows.emplace_back();
    for (const auto& name : columns) {
      const auto& cell = member(from, name);
      row.push_back(cell.is_object() ? pairs_text(cell) : text_of(cell));
      if (row.back().empty())
        row.back() = "-";
    }
  };
  if (what.is_array())
    std::ranges::for_each(what.get_array(), add);
  else
    add(what);
  return as_table(table);
}

} // namespace muster::ctl::conflux
