#include "protocols/base/validation/hazards.hpp"

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <utility>

#include "actors/core/base/lines.hpp"
#include "protocols/base/formats/syntax.hpp"
#include "protocols/base/formats/yaml_reader.hpp"
#include "protocols/base/validation/outline.hpp"

namespace muster::validation {

namespace {
namespace hazards {

using position = std::optional<std::size_t>;

std::string line_at(std::string_view text, std::size_t offset) {
  std::size_t number = 0;
  for (auto rest = text.substr(0, offset + 1); !rest.empty(); ++number)
    take_text_line(rest);
  return "line " + std::to_string(number);
}

/// SnakeYAML skips only spaces between tokens, but a plain value takes the
/// blanks after it along.
position tab_between_scalars(std::string_view text, text_span gap,
                             bool follows_plain) {
  text = text.substr(0, gap.end);
  auto at =
      follows_plain ? text.find_first_not_of(" \t", gap.begin) : gap.begin;
  while ((at = text.find_first_of("\t#", at)) != text.npos && text[at] == '#')
    at = text.find_first_of("\r\n", at);
  return at == text.npos ? position() : at;
}

position tab_in_indentation(std::string_view text, text_span scalar) {
  text = text.substr(0, scalar.end);
  for (auto at = text.find_first_of("\r\n", scalar.begin); at != text.npos;
       at = text.find_first_of("\r\n", at)) {
    at = text.find_first_not_of(" \r\n", at);
    if (at != text.npos && text[at] == '\t')
      return at;
  }
  return std::nullopt;
}

/// An event begins with the scalar's anchor and tag, and a block with a header.
text_span header_of(std::string_view text, text_span scalar) {
  auto end = scalar.begin;
  text = text.substr(0, scalar.end);
  while (end < text.size() && std::string_view("&!|>").contains(text[end])) {
    const bool is_block = text[end] == '|' || text[end] == '>';
    end = text.find_first_not_of(is_block ? " \t" : " \t\r\n",
                                 text.find_first_of(" \t\r\n", end));
  }
  return {scalar.begin, std::min(end, scalar.end)};
}

position stray_tab_in(std::string_view text) {
  if (!text.contains('\t'))
    return std::nullopt;
  const character_offsets offsets(text);
  common::yaml_reader in(text);
  std::size_t checked = 0;
  bool follows_plain = false;
  while (in.next() != YAML_NO_EVENT) {
    const auto& event = in.event();
    const text_span scalar{offsets.byte_at(event.start_mark.index),
                           offsets.byte_at(event.end_mark.index)};
    if (event.type != YAML_SCALAR_EVENT || scalar.is_empty())
      continue;
    const auto begin = header_of(text, scalar).end;
    if (auto tab = tab_between_scalars(text, {checked, begin}, follows_plain))
      return tab;
    follows_plain = event.data.scalar.style == YAML_PLAIN_SCALAR_STYLE
                    && begin < scalar.end;
    if (auto tab = tab_in_indentation(text, scalar); tab && follows_plain)
      return tab;
    checked = scalar.end;
  }
  return tab_between_scalars(text, {checked, text.size()}, follows_plain);
}

std::string repeated_key_in(std::string_view format, std::string_view text) {
  const auto parsed = outline_of(format, text);
  if (!parsed)
    return format == "json"
                   && text.find_first_of("[{")
                          != text.find_first_not_of(" \t\r\n")
               ? ""
               : "it has too many values to be checked for repeated keys";
  std::map<std::pair<std::size_t, std::string_view>, std::size_t> seen;
  for (const auto& each : parsed->fields) {
    if (each.key.empty())
      continue;
    const auto [first, is_new] =
        seen.try_emplace({each.parent, each.key}, each.key_place.begin);
    if (!is_new)
      return line_at(text, each.key_place.begin) + " repeats a key of "
             + line_at(text, first->second)
             + ", so Java clients ignore the first value";
  }
  return {};
}

std::string effect_of_byte_order_mark(std::string_view format) {
  if (format == "json")
    return "Jackson and most other JSON parsers reject";
  if (format == "properties")
    return "java.util.Properties reads as part of the first line's key";
  return "many parsers reject in a string";
}

} // namespace hazards
} // namespace

std::string find_syntax_hazard(std::string_view format,
                               std::string_view content) {
  using namespace hazards;
  const auto text = common::without_byte_order_mark(content);
  // SnakeYAML skips the mark.
  if (format == "yaml") {
    const auto tab = stray_tab_in(text);
    return tab ? line_at(text, *tab)
                     + " has a tab outside a value, which Spring's YAML parser "
                       "rejects; use spaces"
               : "";
  }
  if (format != "text" && text.size() != content.size())
    return "it starts with a byte order mark, which "
           + effect_of_byte_order_mark(format)
           + "; save it as UTF-8 without one";
  return format == "json" || format == "properties"
             ? repeated_key_in(format, text)
             : "";
}

} // namespace muster::validation
