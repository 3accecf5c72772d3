#include "actors/node/config_folder/documents.hpp"

#include <algorithm>
#include <cstdint>

#include <yaml-cpp/yaml.h>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/join.hpp"
#include "actors/core/base/lines.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"

namespace muster::config_folder {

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

} // namespace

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

void allow_only(const json::value& in, const std::string& subject,
                std::initializer_list<std::string_view> names) {
  const auto all = join(names, ", ");
  if (!in.is_object())
    refuse(subject + " must be a mapping of " + all);
  for (const auto& each : in.get_object())
    if (std::ranges::count(names, std::string_view(each.key())) == 0)
      refuse("unknown key '" + std::string(each.key()) + "' in " + subject
             + "; valid keys: " + all);
}

std::optional<bool> optional_bool_at(const json::value& in,
                                     const std::string& name) {
  const auto word = ascii::lower(stringify(in, name));
  if (word.empty())
    return std::nullopt;
  if (word == "true" || word == "yes" || word == "on")
    return true;
  if (word != "false" && word != "no" && word != "off")
    refuse(name + " must be true or false");
  return false;
}

} // namespace muster::config_folder
