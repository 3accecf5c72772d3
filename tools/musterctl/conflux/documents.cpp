#include "tools/musterctl/conflux/documents.hpp"

#include <algorithm>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/text.hpp"
#include "tools/musterctl/io/shown_text.hpp"

namespace muster::ctl::conflux {

namespace {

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
  return what.is_object() ? !what.get_object().empty()
                          : !items_at(what).empty();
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

} // namespace

std::int64_t integer_at(const json::value& of, std::string_view name) {
  return parse_number<std::int64_t>(stringify(of, name)).value_or(0);
}

std::string pairs_text(const json::value& mapping) {
  std::string out;
  if (mapping.is_object())
    for (const auto& each : mapping.get_object())
      out += (out.empty() ? "" : ",") + std::string(each.key()) + '='
             + stringify(each.value());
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
      const std::string name(ascii::trim(pair.substr(0, sign)));
      if (sign == std::string::npos || name.empty())
        refuse(flag + ": '" + pair + "' is not NAME=VALUE");
      if (!out.emplace(name, ascii::trim(pair.substr(sign + 1))).second)
        refuse(flag + ": '" + name + "' is given twice");
    }
  return out;
}

std::string to_yaml(const json::value& value) {
  std::string out;
  write_yaml(out, value, 0);
  return out;
}

std::string shown_as(const std::string& output, const json::value& value,
                     const std::vector<std::string>& columns) {
  if (output == "json")
    return printable(json::serialize(value)) + '\n';
  if (output == "yaml")
    return to_yaml(value);
  text_table table{columns, {}};
  for (auto& name : table.names)
    name = ascii::upper(name);
  const auto add = [&](const json::value& from) {
    auto& row = table.rows.emplace_back();
    for (const auto& name : columns) {
      const auto& cell = value_at(from, name);
      row.push_back(cell.is_object() ? pairs_text(cell) : stringify(cell));
      if (row.back().empty())
        row.back() = "-";
    }
  };
  if (value.is_array())
    std::ranges::for_each(value.get_array(), add);
  else
    add(value);
  return as_table(table);
}

} // namespace muster::ctl::conflux
