// Reads and writes the JSON of the AI registries. Boost.JSON only holds the
// values: its parser rounds numbers inexactly, and both what it accepts and
// what it writes differ between its versions, whereas all replicas must store
// the same bytes.
#include "actors/core/model/ai/document.hpp"

#include <array>
#include <charconv>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <string>

#include "actors/core/base/json_scanner.hpp"
#include "actors/core/base/json_text.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"

namespace muster::model::ai {

namespace {

value to_number(std::string_view text) {
  if (const auto whole = parse_number<std::int64_t>(text))
    return *whole;
  if (const auto large = parse_number<std::uint64_t>(text))
    return *large;
  if (const auto real = parse_number<double>(text))
    return *real;
  return nullptr; // like JavaScript, for a number outside a double's range
}

/// Each `read_` method returns false at invalid input.
class json_parser {
public:
  explicit json_parser(std::string_view json) : in_(json) {}

  value parse() && {
    value out;
    if (!read_value(in_.next(), 0, out) || in_.next() != json_token::end)
      out = nullptr;
    return out;
  }

private:
  static constexpr std::size_t depth_max = 64;

  bool read_value(json_token first, std::size_t depth, value& out) {
    if (values_left_ == 0)
      return false;
    --values_left_;
    switch (first) {
    case json_token::open_object:
      return depth < depth_max && read_members(depth + 1, out.emplace_object());
    case json_token::open_array:
      return depth < depth_max && read_items(depth + 1, out.emplace_array());
    case json_token::string:
      out.emplace_string() = std::string_view(in_.text());
      return true;
    case json_token::number:
      out = to_number(in_.raw());
      return true;
    case json_token::true_value:
    case json_token::false_value:
      out = first == json_token::true_value;
      return true;
    case json_token::null_value:
      out = nullptr;
      return true;
    default:
      return false;
    }
  }

  bool read_members(std::size_t depth, object& out) {
    return read_list(json_token::close_object, [&](json_token first) {
      if (first != json_token::string || in_.next() != json_token::colon)
        return false;
      auto& member = out[in_.text()];
      return read_value(in_.next(), depth, member);
    });
  }

  bool read_items(std::size_t depth, array& out) {
    return read_list(json_token::close_array, [&](json_token first) {
      return read_value(first, depth, out.emplace_back(nullptr));
    });
  }

  template <class Read>
  bool read_list(json_token close, const Read& read_one) {
    auto first = in_.next();
    if (first == close)
      return true;
    for (; read_one(first); first = in_.next())
      if (const auto after = in_.next(); after != json_token::comma)
        return after == close;
    return false;
  }

  json_scanner in_;
  /// Limits the memory, because any config can be parsed.
  std::size_t values_left_ = 1U << 21U;
};

/// Writes the shortest digits that read back as `real`, like `1.5E0`. Released
/// versions have stored that notation.
void write_real(std::string& out, double real) {
  if (!std::isfinite(real)) {
    out += "null";
    return;
  }
  std::array<char, 32> buffer{};
  const auto written =
      std::to_chars(buffer.data(), buffer.data() + buffer.size(), real,
                    std::chars_format::scientific);
  const std::string_view text(buffer.data(), written.ptr);
  const auto mark = text.find('e');
  const auto digits = text.substr(mark + 2);
  const auto first = digits.find_first_not_of('0');
  out.append(text.substr(0, mark))
      .append(text[mark + 1] == '-' ? "E-" : "E")
      .append(first == digits.npos ? "0" : digits.substr(first));
}

void write_value(std::string& out, const value& what);

void write_members(std::string& out, const object& members) {
  out += '{';
  for (const auto& each : members) {
    if (&each != members.begin())
      out += ',';
    append_json_string(out, each.key());
    out += ':';
    write_value(out, each.value());
  }
  out += '}';
}

void write_items(std::string& out, const array& items) {
  out += '[';
  for (const auto& each : items) {
    if (&each != items.begin())
      out += ',';
    write_value(out, each);
  }
  out += ']';
}

void write_value(std::string& out, const value& what) {
  if (what.is_object())
    write_members(out, what.get_object());
  else if (what.is_array())
    write_items(out, what.get_array());
  else if (what.is_string())
    append_json_string(out, what.get_string());
  else if (what.is_int64())
    out += std::to_string(what.get_int64());
  else if (what.is_uint64())
    out += std::to_string(what.get_uint64());
  else if (what.is_double())
    write_real(out, what.get_double());
  else if (what.is_bool())
    out += what.get_bool() ? "true" : "false";
  else
    out += "null";
}

} // namespace

value parse_value(std::string_view text) {
  constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
  if (text.starts_with(byte_order_mark))
    text.remove_prefix(byte_order_mark.size());
  if (is_utf8(text))
    return json_parser(text).parse();
  return json_parser(to_utf8(text)).parse();
}

std::string stored_json(const value& value) {
  std::string out;
  write_value(out, value);
  return out;
}

std::string stored_json(const object& members) {
  std::string out;
  write_members(out, members);
  return out;
}

} // namespace muster::model::ai
