#include "protocols/base/validation/documents.hpp"

#include <algorithm>
#include <cmath>
#include <sstream>
#include <string>
#include <utility>

#include <boost/json/parse.hpp>

// Debian's shared library has the parser.
#define TOML_SHARED_LIB 1
#define TOML_HEADER_ONLY 0
#include <toml++/toml.h>

#include "actors/core/base/properties.hpp"
#include "protocols/base/formats/syntax.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::validation {

namespace {

using common::nesting_max;
using common::trim;

std::unexpected<error> syntax_error(std::size_t line, std::string cause) {
  return fail(errc::invalid_argument,
              common::syntax_fault{line, std::move(cause)}.text());
}

/// Returns false if the nesting is too deep.
bool convert(const toml::node& from, json::value& to, std::size_t depth) {
  if (depth > nesting_max)
    return false;
  if (const auto* table = from.as_table()) {
    auto& members = to.emplace_object();
    for (const auto& [key, value] : *table)
      if (!convert(value, members[key.str()], depth + 1))
        return false;
  } else if (const auto* array = from.as_array()) {
    auto& items = to.emplace_array();
    for (const auto& value : *array)
      if (!convert(value, items.emplace_back(nullptr), depth + 1))
        return false;
  } else if (const auto* text = from.as_string()) {
    to = json::string(text->get());
  } else if (const auto* whole = from.as_integer()) {
    to = whole->get();
  } else if (const auto* flag = from.as_boolean()) {
    to = flag->get();
  } else if (const auto* real = from.as_floating_point()) {
    // As a number, NaN would pass every range check.
    to =
        std::isnan(real->get()) ? json::value("nan") : json::value(real->get());
  } else {
    std::ostringstream written;
    written << toml::node_view<const toml::node>(from);
    to = json::string(written.str());
  }
  return true;
}

/// INI has no standard. This accepts what common parsers agree on.
class ini_builder {
public:
  /// Handles one line. Returns an error message, or "" on success.
  std::string_view take(std::string_view line) {
    const auto said = trim(line);
    if (said.empty() || said[0] == ';' || said[0] == '#' || said[0] == '!')
      return {};
    const bool is_indented = line[0] == ' ' || line[0] == '\t';
    if (said[0] == '[')
      return begin_section(said);
    if (is_indented && value_ != nullptr && !said.contains('=')
        && line.find_first_not_of(" \t") > indent_) {
      value_->append("\n").append(said);
      return {};
    }
    const auto mark = said.find_first_of("=:");
    const auto key = trim(said.substr(0, mark));
    if (key.empty())
      return "a value has no key";
    if (mark == said.npos && key.find_first_of(" \t]") != key.npos)
      return "expected [section], key = value or a comment";
    value_ = &(*section_)[key].emplace_string();
    indent_ = line.find_first_not_of(" \t");
    if (mark != said.npos)
      value_->assign(unquoted(trim(said.substr(mark + 1))));
    return {};
  }

  json::object all;

private:
  static std::string_view unquoted(std::string_view text) {
    const bool is_quoted =
        text.size() > 1 && text.front() == '"' && text.back() == '"';
    return is_quoted ? text.substr(1, text.size() - 2) : text;
  }

  std::string_view begin_section(std::string_view said) {
    const auto end = said.find(']');
    if (end == said.npos)
      return "missing ] after the section name";
    const auto name = trim(said.substr(1, end - 1));
    const auto rest = trim(said.substr(end + 1));
    if (name.empty())
      return "the section name is empty";
    if (!rest.empty() && rest[0] != ';' && rest[0] != '#')
      return "only a comment can follow a section name";
    auto& found = all[name];
    section_ =
        found.is_object() ? &found.get_object() : &found.emplace_object();
    value_ = nullptr;
    return {};
  }

  json::object* section_ = &all;
  /// the value that a continuation line extends
  json::string* value_ = nullptr;
  std::size_t indent_ = 0;
};

} // namespace

json::value json_as_value(std::string_view text) {
  json::parse_options options;
  options.max_depth = nesting_max;
  return json::parse(text, {}, options);
}

result<json::value> toml_as_value(std::string_view text) {
  json::value out;
  if (!convert(toml::parse(text), out, 0))
    return fail(errc::invalid_argument, "more than "
                                            + std::to_string(nesting_max)
                                            + " levels of nesting");
  return out;
}

json::value properties_as_value(std::string_view text) {
  json::object out;
  read_properties(text, [&out](const property& one) {
    out[one.key] = json::string(one.value);
  });
  return out;
}

result<json::value> ini_as_value(std::string_view text) {
  ini_builder builder;
  for (std::size_t number = 1; !text.empty(); ++number) {
    const auto line = text.substr(0, text.find_first_of("\r\n"));
    if (const auto cause = builder.take(line); !cause.empty())
      return syntax_error(number, std::string(cause));
    text.remove_prefix(line.size());
    text.remove_prefix(
        std::min<std::size_t>(text.size(), text.starts_with("\r\n") ? 2 : 1));
  }
  return json::value(std::move(builder.all));
}

} // namespace muster::validation
