#include "tools/agent/config/document.hpp"

#include <algorithm>
#include <map>
#include <ranges>

#include <boost/json.hpp>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/edit_distance.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/consul_acl/hcl_reader.hpp"
#include "protocols/base/filter/literals.hpp"

namespace muster::agent::conf {

namespace {

using consul::acl::hcl_reader;

std::string from_utf16(std::string_view bytes, bool is_big_endian) {
  const auto unit_at = [&](std::size_t offset) -> char32_t {
    const auto first = static_cast<unsigned char>(bytes[offset]);
    const auto second = static_cast<unsigned char>(bytes[offset + 1]);
    return is_big_endian ? first * 256U + second : second * 256U + first;
  };
  std::string out;
  for (std::size_t offset = 0; offset + 1 < bytes.size(); offset += 2) {
    auto code = unit_at(offset);
    if ((code & 0xFC00) == 0xD800 && offset + 3 < bytes.size()
        && (unit_at(offset + 2) & 0xFC00) == 0xDC00) {
      offset += 2;
      code = 0x10000 + ((code - 0xD800) << 10) + (unit_at(offset) - 0xDC00);
    }
    append_utf8(out, code);
  }
  return out;
}

/// Returns UTF-8 without a byte order mark.
std::string decode_file(std::string_view bytes, format syntax) {
  const bool is_big_endian = bytes.starts_with("\xFE\xFF");
  auto text = is_big_endian || bytes.starts_with("\xFF\xFE")
                  ? from_utf16(bytes, is_big_endian)
                  : std::string(bytes);
  // The reader would skip a second mark, and its offsets would then be wrong.
  while (text.starts_with("\xEF\xBB\xBF"))
    text.erase(0, 3);
  // Go's JSON decoder replaces invalid bytes, but its HCL parser refuses them.
  return syntax == format::json ? to_utf8(text) : text;
}

/// `<<-` removes the indentation of the closing marker if all lines have it.
std::string unindent(std::string_view source, const std::string& content) {
  for (auto lines = std::ranges::count(content, '\n'); lines >= 0; --lines)
    take_until(source, '\n');
  const auto indentation = source.substr(0, source.find_first_not_of(" \t"));
  std::string out;
  for (std::string_view rest = content; !rest.empty();) {
    const auto line = take_until(rest, '\n');
    if (!line.starts_with(indentation))
      return content;
    out.append(line.substr(indentation.size())).push_back('\n');
  }
  return out;
}

class tree_builder {
public:
  tree_builder(std::string_view text, format syntax,
               const std::string& file_name)
      : text_(text), syntax_(syntax), file_name_(file_name), reader_(text) {}

  value build() {
    value root;
    root.origin = file_name_ + ":1";
    read_members(root, 0);
    if (reader_.error().empty())
      return root;
    // The reader's errors have the form `At LINE:COLUMN: WHY`.
    auto rest = std::string_view(reader_.error()).substr(3);
    const std::string line(take_until(rest, ':'));
    const std::string column(take_until(rest, ':'));
    throw invalid_config{file_name_ + ':' + line + ": syntax error in column "
                         + column + ':' + std::string(rest)};
  }

private:
  value& add_child(value& parent, std::string key) {
    for (; counted_ < reader_.position(); ++counted_)
      line_ += text_[counted_] == '\n' ? 1 : 0;
    auto& child = parent.children.emplace_back();
    child.origin = file_name_ + ':' + std::to_string(line_);
    child.path = parent.path + (parent.path.empty() || key.empty() ? "" : ".")
                 + key.substr(0, shown_key_max);
    child.key = std::move(key);
    return child;
  }

  void read_members(value& object, std::size_t depth) {
    for (std::vector<std::string> names; reader_.next(names);) {
      if (depth + names.size() > hcl_reader::depth_max)
        return reader_.fail(reader_.position(), "nested too deeply");
      // `a "b" {…}` means `a { b {…} }`.
      auto* member = &object;
      for (auto& name : names)
        member = &add_child(*member, std::move(name));
      read_value(*member, depth + names.size());
    }
    if (syntax_ != format::json)
      return;
    std::map<std::string_view, const value*> last;
    for (auto& member : std::views::reverse(object.children)) {
      const auto [later, is_last] = last.emplace(member.key, &member);
      member.is_replaced = !is_last;
      if (!is_last)
        member.remark =
            "has no effect: it is repeated at " + later->second->origin;
    }
  }

  void read_value(value& into, std::size_t depth) {
    if (reader_.at_object()) {
      reader_.open();
      read_members(into, depth);
    } else if (reader_.at_list()) {
      into.type = value::kind::list;
      for (reader_.open(); reader_.next_element();)
        read_value(add_child(into, {}), depth + 1);
    } else {
      read_scalar(into);
    }
  }

  void read_scalar(value& into) {
    const auto position = reader_.position();
    const auto source = text_.substr(position);
    const auto word = source.substr(0, source.find_first_of(" \t\r\n,]}#/"));
    if (word == "true" || word == "false") {
      into.type = value::kind::flag;
      into.text = word;
      return reader_.skip();
    }
    const bool is_text = source.starts_with('"') || source.starts_with("<<");
    // The message omits the word, because it may be a token.
    if (!is_text && word != "null" && !parse_number<double>(word)
        && !filter::read_integer(word))
      return reader_.fail(position, expected_value);
    const auto content = reader_.take_text();
    if (!content)
      return reader_.fail(position, expected_value);
    into.type = is_text          ? value::kind::text
                : word == "null" ? value::kind::null
                                 : value::kind::number;
    into.text =
        source.starts_with("<<-") ? unindent(source, *content) : *content;
  }

  static constexpr std::size_t shown_key_max = 80;
  static constexpr std::string_view expected_value =
      "expected a value; text must be in double quotes";

  std::string_view text_;
  format syntax_;
  const std::string& file_name_;
  hcl_reader reader_;
  std::size_t counted_ = 0; ///< the offset up to which lines are counted
  std::size_t line_ = 1;
};

[[noreturn]] void refuse_json(const std::string& file_name,
                              std::string_view text, const char* position,
                              const std::string& problem) {
  const auto line = std::count(text.data(), position, '\n') + 1;
  throw invalid_config{file_name + ':' + std::to_string(line)
                       + ": invalid JSON: " + problem};
}

/// The HCL reader is lenient about JSON, such as a comma before a brace.
void require_strict_json(std::string_view text, const std::string& file_name) {
  boost::json::stream_parser parser;
  boost::system::error_code fault;
  const auto offset = parser.write(text.data(), text.size(), fault);
  if (!fault)
    parser.finish(fault);
  if (!fault)
    return;
  const auto before = ascii::trim_space(text.substr(0, offset));
  const bool is_after_comma = before.ends_with(',');
  refuse_json(
      file_name, text, is_after_comma ? &before.back() : text.data() + offset,
      is_after_comma ? "no comma can follow the last item" : fault.message());
}

value& scalar_of(value& given, std::string_view expected) {
  const auto all = given.elements();
  if (all.size() != 1 || all[0]->type == value::kind::list
      || all[0]->type == value::kind::object)
    given.refuse("must be " + std::string(expected));
  return *all[0];
}

} // namespace

std::string value::label() const {
  return origin.empty() ? path : origin + ": " + path;
}

void value::refuse(std::string_view problem) const {
  throw invalid_config{label() + ' ' + std::string(problem)};
}

void value::refuse_as_unknown() const {
  refuse(similar_key.empty()
             ? "is not a key of Consul"
             : "is not a key of Consul; did you mean " + similar_key + '?');
}

const std::string& value::as_text() {
  return scalar_of(*this, "a string").text;
}

const std::string& value::as_line() {
  const auto& line = as_text();
  if (std::ranges::any_of(line, [](unsigned char c) { return c < ' '; }))
    refuse("must not contain line breaks or control characters");
  return line;
}

bool value::as_flag() {
  const auto& word = scalar_of(*this, "true or false").text;
  const auto flag = filter::read_boolean(word);
  if (!flag)
    refuse("must be true or false, not " + filter::quote(word));
  return *flag;
}

std::int64_t value::as_integer() {
  const auto& word = scalar_of(*this, "a whole number").text;
  // Generators that know only floating-point numbers write `8080.0`.
  const auto number = filter::read_integer(std::string_view(word).substr(
      0, word.size() - (word.ends_with(".0") ? 2 : 0)));
  if (!number)
    refuse("must be a whole number, not " + filter::quote(word));
  return *number;
}

std::chrono::nanoseconds value::as_duration() {
  const auto& word = scalar_of(*this, "a duration").text;
  const auto duration = filter::read_duration(word);
  if (!duration)
    refuse("must be a duration such as \"10s\", not " + filter::quote(word));
  return *duration;
}

std::vector<value*> value::elements() {
  is_used = true;
  if (type != kind::list)
    return {this};
  std::vector<value*> out;
  for (auto& element : children) {
    element.is_used = true;
    if (element.type != kind::null)
      out.push_back(&element);
  }
  return out;
}

std::vector<value*> value::members() {
  std::vector<value*> out;
  for (auto* const object : elements()) {
    if (object->type != kind::object)
      object->refuse("must be an object or a block");
    for (auto& member : object->children)
      if (member.type != kind::null && !member.is_replaced)
        out.push_back(&member);
  }
  return out;
}

std::vector<value*> value::members(std::string_view name) {
  const auto folded_name = folded(name);
  std::vector<value*> out;
  for (auto* const member : members()) {
    const auto distance = edit_distance(folded(member->key), folded_name, 1);
    if (distance == 0)
      out.push_back(member);
    else if (distance == 1)
      member->similar_key = name;
  }
  return out;
}

std::string folded(std::string_view key) {
  auto out = ascii::lower(key);
  std::erase(out, '_');
  return out;
}

value parse_document(std::string_view bytes, format syntax,
                     const std::string& file_name) {
  const auto text = decode_file(bytes, syntax);
  const auto content = ascii::trim_space(text);
  if (content.empty())
    return {};
  if (syntax == format::json && !content.starts_with('{'))
    refuse_json(file_name, text, content.data(),
                "expected \"{\". JSON has no comments, and the name of an HCL "
                "file must end in .hcl");
  auto root = tree_builder(text, syntax, file_name).build();
  if (syntax == format::json)
    require_strict_json(text, file_name);
  return root;
}

} // namespace muster::agent::conf
