#include "protocols/base/validation/outline.hpp"

#include <algorithm>
#include <charconv>
#include <functional>
#include <map>
#include <utility>

// Debian's shared library has the parser.
#define TOML_SHARED_LIB 1
#define TOML_HEADER_ONLY 0
#include <toml++/toml.h>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/base/formats/syntax.hpp"
#include "protocols/base/formats/yaml_reader.hpp"

namespace muster::validation {

namespace {
namespace outlining {

constexpr std::string_view blanks = " \t\r\n";

/// These three return the text's size if they find nothing.
std::size_t find_any(std::string_view text, std::string_view characters,
                     std::size_t from) {
  return std::min(text.find_first_of(characters, from), text.size());
}
std::size_t skip_any(std::string_view text, std::string_view characters,
                     std::size_t from) {
  return std::min(text.find_first_not_of(characters, from), text.size());
}
std::size_t find_text(std::string_view text, std::string_view needle,
                      std::size_t from) {
  return std::min(text.find(needle, from), text.size());
}

/// Skips the character after a backslash, and the indentation after a line end
/// that is escaped.
std::size_t skip_escape(std::string_view text, std::size_t backslash) {
  const auto rest = text.substr(backslash + 1);
  if (rest.starts_with('\n') || rest.starts_with('\r'))
    return skip_any(text, " \t\f",
                    backslash + (rest.starts_with("\r\n") ? 3 : 2));
  return std::min(backslash + 2, text.size());
}

std::size_t find_unescaped(std::string_view text, std::string_view characters,
                           std::size_t at) {
  while (at < text.size() && !characters.contains(text[at]))
    at = text[at] == '\\' ? skip_escape(text, at) : at + 1;
  return at;
}

text_span trimmed(std::string_view text, text_span span) {
  while (!span.is_empty() && blanks.contains(text[span.begin]))
    ++span.begin;
  while (!span.is_empty() && blanks.contains(text[span.end - 1]))
    --span.end;
  return span;
}

text_span without_quotes(std::string_view text, text_span span) {
  const auto written = span.in(text);
  for (const std::string_view quote : {R"(""")", "'''", "\"", "'"})
    if (written.size() >= 2 * quote.size() && written.starts_with(quote)
        && written.ends_with(quote))
      return {span.begin + quote.size(), span.end - quote.size()};
  return span;
}

/// Never thrown out of this file.
struct has_no_outline {};

/// Takes the keys, values and containers in the order of the text.
class builder {
public:
  bool is_at_key() const {
    return !open_.empty() && open_.back().has_keys && !is_named_;
  }

  void name(std::string key, text_span place) {
    next_.key = std::move(key);
    next_.key_place = place;
    is_named_ = true;
  }
  text_span key_place() const { return next_.key_place; }

  std::size_t add(text_span value, escapes escaping) {
    if (made.fields.size() == outline_fields_max
        || (open_.empty() && !value.is_empty()))
      throw has_no_outline{};
    next_.parent = open_.empty() ? no_field : open_.back().number;
    next_.value = value;
    next_.escaping = escaping;
    made.fields.push_back(std::exchange(next_, {}));
    is_named_ = false;
    return made.fields.size() - 1;
  }

  std::size_t open(bool has_keys) {
    const auto number = add({}, escapes::none);
    open_.push_back({number, has_keys});
    return number;
  }

  void close() {
    if (open_.empty())
      throw has_no_outline{};
    open_.pop_back();
  }

  outline made;

private:
  struct container {
    std::size_t number;
    bool has_keys;
  };

  std::vector<container> open_;
  field next_;
  bool is_named_ = false;
};

/// Outside of keys and values, any of `marks` starts a comment.
void find_comments(std::string_view text, std::string_view marks,
                   outline& into) {
  std::vector<text_span> taken{{text.size(), text.size()}};
  for (const auto& each : into.fields)
    for (const auto& span : {each.key_place, each.value})
      if (!span.is_empty())
        taken.push_back(span);
  std::ranges::sort(taken, {}, &text_span::begin);
  std::size_t from = 0;
  for (const auto& span : taken) {
    const auto gap = text_span{from, std::max(from, span.begin)}.in(text);
    if (const auto first = gap.find_first_of(marks); first != gap.npos)
      into.comments.push_back(
          {from + gap.substr(0, first).find_last_not_of(" \t") + 1,
           from + find_any(gap, "\r\n", gap.find_last_of(marks))});
    from = std::max(from, span.end);
  }
}

void name_escaped(std::string_view text, text_span key, builder& out) {
  out.name(unescaped(key.in(text), escapes::backslashes).text, key);
}

void read_json(std::string_view text, builder& out) {
  constexpr std::string_view punctuation = " \t\r\n,:";
  for (auto at = skip_any(text, punctuation, 0); at < text.size();) {
    auto end = at + 1;
    if (text[at] == '{' || text[at] == '[') {
      out.open(text[at] == '{');
    } else if (text[at] == '}' || text[at] == ']') {
      out.close();
    } else if (text[at] == '"') {
      const text_span inside{at + 1, find_unescaped(text, "\"", at + 1)};
      end = inside.end + 1;
      if (out.is_at_key())
        name_escaped(text, inside, out);
      else
        out.add(inside, escapes::backslashes);
    } else {
      end = find_any(text, " \t\r\n,]}", at);
      out.add({at, end}, escapes::none);
    }
    at = skip_any(text, punctuation, end);
  }
}

class yaml_outliner {
public:
  yaml_outliner(std::string_view text, builder& out)
      : text_(text), offsets_(text), in_(text), out_(out) {}

  void run() {
    while (in_.next() != YAML_NO_EVENT)
      take(in_.event());
    find_comments(text_, "#", out_.made);
  }

private:
  static std::string name_of(const yaml_char_t* anchor) {
    return anchor != nullptr ? reinterpret_cast<const char*>(anchor) : "";
  }

  void take(const yaml_event_t& event) {
    const auto& data = event.data;
    switch (event.type) {
    case YAML_SCALAR_EVENT:
      return take_scalar(event);
    case YAML_ALIAS_EVENT: {
      const auto found = anchors_.find(name_of(data.alias.anchor));
      if (out_.is_at_key() || found == anchors_.end())
        throw has_no_outline{};
      const auto number = out_.add({}, escapes::none);
      out_.made.fields[number].alias_of = found->second;
      return;
    }
    case YAML_SEQUENCE_START_EVENT:
      return open(data.sequence_start.anchor, false, false);
    case YAML_MAPPING_START_EVENT:
      return open(data.mapping_start.anchor, true,
                  data.mapping_start.style == YAML_FLOW_MAPPING_STYLE);
    case YAML_SEQUENCE_END_EVENT:
    case YAML_MAPPING_END_EVENT:
      is_in_braces_.pop_back();
      return out_.close();
    default:
      return;
    }
  }

  void open(const yaml_char_t* anchor, bool has_keys, bool has_braces) {
    if (out_.is_at_key())
      throw has_no_outline{};
    anchors_[name_of(anchor)] = out_.open(has_keys);
    is_in_braces_.push_back(has_braces);
  }

  /// A value includes its anchor and tag, because an unquoted password that
  /// starts with `&` or `!` is read as one.
  void take_scalar(const yaml_event_t& event) {
    const auto& scalar = event.data.scalar;
    auto span = trimmed(text_, {offsets_.byte_at(event.start_mark.index),
                                offsets_.byte_at(event.end_mark.index)});
    // In `{text}`, the author has meant a value.
    if (span.is_empty() && !is_in_braces_.empty() && is_in_braces_.back())
      span = out_.key_place();
    span = without_quotes(text_, span);
    if (out_.is_at_key())
      return out_.name(std::string(in_.scalar()), span);
    anchors_[name_of(scalar.anchor)] =
        out_.add(span, scalar.style == YAML_DOUBLE_QUOTED_SCALAR_STYLE
                           ? escapes::backslashes
                           : escapes::none);
  }

  std::string_view text_;
  character_offsets offsets_;
  common::yaml_reader in_;
  builder& out_;
  std::map<std::string, std::size_t> anchors_;
  std::vector<bool> is_in_braces_;
};

class toml_outliner {
public:
  toml_outliner(std::string_view text, builder& out)
      : text_(text), offsets_(text), out_(out) {
    for (auto end = text.find('\n'); end != text.npos;
         end = text.find('\n', end + 1))
      line_starts_.push_back(offsets_.character_at(end + 1));
  }

  void run() {
    add(toml::parse(text_), 0);
    find_comments(text_, "#", out_.made);
  }

private:
  std::size_t offset_of(const toml::source_position& position) const {
    if (!position || position.line > line_starts_.size())
      return text_.size();
    return offsets_.byte_at(line_starts_[position.line - 1] + position.column
                            - 1);
  }

  text_span span_of(const toml::source_region& region) const {
    const auto begin = offset_of(region.begin);
    return trimmed(text_, {begin, std::max(begin, offset_of(region.end))});
  }

  // NOLINTNEXTLINE(misc-no-recursion)
  void add(const toml::node& node, std::size_t depth) {
    if (depth > common::nesting_max)
      throw has_no_outline{};
    if (node.is_value()) {
      const auto span = span_of(node.source());
      out_.add(without_quotes(text_, span), span.in(text_).starts_with('"')
                                                ? escapes::backslashes
                                                : escapes::none);
      return;
    }
    out_.open(node.is_table());
    if (const auto* table = node.as_table())
      for (const auto& [key, value] : *table) {
        out_.name(std::string(key.str()), span_of(key.source()));
        add(value, depth + 1);
      }
    if (const auto* items = node.as_array())
      for (const auto& item : *items)
        add(item, depth + 1);
    out_.close();
  }

  std::string_view text_;
  character_offsets offsets_;
  builder& out_;
  std::vector<std::size_t> line_starts_{0}; ///< in characters
};

/// Returns the position after the start tag whose name begins at `at`.
std::size_t read_xml_tag(std::string_view text, std::size_t at, builder& out) {
  auto end = find_any(text, " \t\r\n/>", at);
  out.name(std::string(text_span{at, end}.in(text)), {});
  out.open(false);
  for (at = skip_any(text, blanks, end);
       at < text.size() && text[at] != '/' && text[at] != '>';
       at = skip_any(text, blanks, end + 1)) {
    const text_span name{at, find_any(text, " \t\r\n=", at)};
    const auto quote = find_any(text, "\"'", at);
    if (quote == text.size())
      throw has_no_outline{};
    end = find_any(text, text.substr(quote, 1), quote + 1);
    out.name(std::string(name.in(text)), {});
    out.add({quote + 1, end}, escapes::entities);
  }
  if (text.substr(at).starts_with('/'))
    out.close();
  return find_text(text, ">", at) + 1;
}

void read_xml(std::string_view text, builder& out) {
  constexpr std::string_view data_start = "<![CDATA[";
  for (std::size_t at = 0; at < text.size();) {
    const auto rest = text.substr(at);
    const auto take_comment = [&](std::size_t mark_size, std::string_view end) {
      out.made.comments.push_back(
          {at + mark_size, find_text(text, end, at + mark_size)});
      at = out.made.comments.back().end + end.size();
    };
    if (!rest.starts_with('<')) {
      const auto end = find_text(text, "<", at);
      if (const auto span = trimmed(text, {at, end}); !span.is_empty())
        out.add(span, escapes::entities);
      at = end;
    } else if (rest.starts_with(data_start)) {
      const auto end = find_text(text, "]]>", at);
      out.add({at + data_start.size(), end}, escapes::none);
      at = end + 3;
    } else if (rest.starts_with("<!--")) {
      take_comment(4, "-->");
    } else if (rest.starts_with("<?") || rest.starts_with("<!")) {
      take_comment(2, rest[1] == '?' ? "?>" : ">");
    } else if (rest.starts_with("</")) {
      out.close();
      at = find_text(text, ">", at) + 1;
    } else {
      at = read_xml_tag(text, at + 1, out);
    }
  }
}

/// Spring starts another document at `#---`, unless that is indented or follows
/// a comment. `comment` is without its mark.
bool starts_section(std::string_view text, text_span comment) {
  if (!comment.in(text).starts_with('-')
      || ascii::trim(comment.in(text)) != "---")
    return false;
  auto before = text.substr(0, comment.begin - 1);
  if (!before.empty() && !before.ends_with('\n') && !before.ends_with('\r'))
    return false;
  before.remove_suffix(
      std::min<std::size_t>(before.size(), before.ends_with("\r\n") ? 2 : 1));
  return !before.substr(before.find_last_of("\r\n") + 1)
              .starts_with(text[comment.begin - 1]);
}

void read_properties(std::string_view text, builder& out) {
  out.open(true);
  for (auto at = skip_any(text, " \t\f\r\n", 0); at < text.size();
       at = skip_any(text, " \t\f\r\n", at)) {
    if (text[at] == '#' || text[at] == '!') {
      const text_span comment{at + 1, find_any(text, "\r\n", at)};
      at = comment.end;
      if (starts_section(text, comment)) {
        out.close();
        out.open(true);
      }
      continue;
    }
    const text_span key{at, find_unescaped(text, "=: \t\f\r\n", at)};
    name_escaped(text, key, out);
    at = skip_any(text, " \t\f", key.end);
    if (at < text.size() && (text[at] == '=' || text[at] == ':'))
      at = skip_any(text, " \t\f", at + 1);
    const text_span value{at, find_unescaped(text, "\r\n", at)};
    out.add(value, escapes::backslashes);
    at = value.end;
  }
  find_comments(text, "#!", out.made);
}

void shift(outline& found, std::size_t bytes) {
  const auto move = [bytes](text_span& span) {
    span = {span.begin + bytes, span.end + bytes};
  };
  for (auto& each : found.fields) {
    move(each.key_place);
    move(each.value);
  }
  std::ranges::for_each(found.comments, move);
}

bool append_code_point(std::string& to, std::string_view digits, int base) {
  std::uint32_t code = 0;
  const auto* end = digits.data() + digits.size();
  const auto parsed = std::from_chars(digits.data(), end, code, base);
  if (parsed.ec != std::errc{} || parsed.ptr != end)
    return false;
  append_utf8(to, code);
  return true;
}

/// These two decode the escape at `at`, and return the position after it.
std::size_t append_escaped(std::string& to, std::string_view text,
                           std::size_t at) {
  constexpr std::string_view letters = "nrtf";
  constexpr std::string_view meanings = "\n\r\t\f";
  const auto escaped = text.substr(at + 1, 5);
  if (escaped.size() == 5 && escaped[0] == 'u'
      && append_code_point(to, escaped.substr(1), 16))
    return at + 6;
  if (!escaped.empty() && escaped[0] != '\n' && escaped[0] != '\r')
    to += letters.contains(escaped[0]) ? meanings[letters.find(escaped[0])]
                                       : escaped[0];
  return skip_escape(text, at);
}

std::size_t append_entity(std::string& to, std::string_view text,
                          std::size_t at) {
  constexpr std::pair<std::string_view, char> known[] = {
      {"amp", '&'}, {"lt", '<'}, {"gt", '>'}, {"quot", '"'}, {"apos", '\''}};
  const auto ahead = text.substr(at + 1, 10);
  const auto name = ahead.substr(0, ahead.find(';'));
  const auto end = std::min(at + name.size() + 2, text.size());
  for (const auto& [entity, meaning] : known)
    if (name == entity) {
      to += meaning;
      return end;
    }
  const bool is_hex = name.starts_with("#x");
  if (name.starts_with('#')
      && append_code_point(to, name.substr(is_hex ? 2 : 1), is_hex ? 16 : 10))
    return end;
  to += '&';
  return at + 1;
}

} // namespace outlining
} // namespace

std::optional<outline> outline_of(std::string_view format,
                                  std::string_view text) {
  using common::syntax;
  const auto kind = common::syntax_named(format);
  if (!kind || check_syntax(*kind, text))
    return std::nullopt;
  const auto body = common::without_byte_order_mark(text);
  outlining::builder out;
  try {
    if (kind == syntax::json)
      outlining::read_json(body, out);
    else if (kind == syntax::yaml)
      outlining::yaml_outliner(body, out).run();
    else if (kind == syntax::toml)
      outlining::toml_outliner(body, out).run();
    else if (kind == syntax::xml)
      outlining::read_xml(body, out);
    else
      outlining::read_properties(body, out);
  } catch (const outlining::has_no_outline&) {
    return std::nullopt;
  }
  outlining::shift(out.made, text.size() - body.size());
  return std::move(out.made);
}

unescaped_text unescaped(std::string_view written, escapes escaping) {
  unescaped_text out;
  for (std::size_t at = 0; at < written.size();) {
    const auto begin = static_cast<std::uint32_t>(at);
    if (escaping == escapes::backslashes && written[at] == '\\')
      at = outlining::append_escaped(out.text, written, at);
    else if (escaping == escapes::entities && written[at] == '&')
      at = outlining::append_entity(out.text, written, at);
    else
      out.text += written[at++];
    out.offsets.resize(out.text.size(), begin);
  }
  out.offsets.push_back(static_cast<std::uint32_t>(written.size()));
  return out;
}

character_offsets::character_offsets(std::string_view text)
    : size_(text.size()) {
  if (is_ascii(text))
    return;
  for (std::uint32_t at = 0; at < text.size(); ++at)
    if ((static_cast<unsigned char>(text[at]) & 0xC0U) != 0x80U)
      starts_.push_back(at);
}

std::size_t character_offsets::byte_at(std::size_t character) const {
  if (starts_.empty())
    return std::min(character, size_);
  return character < starts_.size() ? starts_[character] : size_;
}

std::size_t character_offsets::character_at(std::size_t byte) const {
  if (starts_.empty())
    return byte;
  return static_cast<std::size_t>(std::ranges::lower_bound(starts_, byte)
                                  - starts_.begin());
}

} // namespace muster::validation
