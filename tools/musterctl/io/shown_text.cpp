#include "tools/musterctl/io/shown_text.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <clocale>
#include <cstdio>
#include <cwchar>

#include <boost/json.hpp>

#include "actors/core/base/utf8.hpp"

namespace muster::ctl {

namespace {

struct range {
  char32_t first;
  char32_t last;
};

/// All are below U+10000, so four hex digits are enough to escape them.
constexpr std::array disturbing{
    range{0x00, 0x1F},     range{0x7F, 0x9F}, // controls
    range{0x061C, 0x061C}, range{0x200E, 0x200F},
    range{0x202A, 0x202E}, range{0x2066, 0x2069}, // direction
    range{0x2028, 0x2029}, range{0xFEFF, 0xFEFF}, // breaks, byte order
};

bool disturbs(char32_t code) {
  return std::ranges::any_of(disturbing, [code](const range& each) {
    return code >= each.first && code <= each.last;
  });
}

std::string json_string(const std::string& text) {
  return printable(boost::json::serialize(boost::json::value(text)));
}

/// Returns the cell as JSON, which is also valid YAML.
std::string value_of(const text_table& in, std::size_t column,
                     const std::string& cell) {
  return in.json_names.contains(in.names[column]) ? printable(cell)
                                                  : json_string(cell);
}

} // namespace

std::string printable(std::string_view text) {
  const auto whole = to_utf8(text);
  std::string out;
  for (std::string_view rest = whole; !rest.empty();) {
    const auto [code, length] = first_code_point(rest);
    if (disturbs(code)) {
      std::array<char, 8> escaped{};
      std::snprintf(escaped.data(), escaped.size(), "\\u%04x",
                    static_cast<unsigned>(code));
      out += escaped.data();
    } else {
      out += rest.substr(0, length);
    }
    rest.remove_prefix(length);
  }
  return out;
}

std::string shell_word(std::string_view text) {
  if (!text.empty() && std::ranges::all_of(text, [](char letter) {
        return std::isalnum(static_cast<unsigned char>(letter)) != 0
               || std::string_view("@%+=:,./_-").contains(letter);
      }))
    return std::string(text);
  std::string out = "'";
  for (const char letter : printable(text))
    out += letter == '\'' ? std::string("'\\''") : std::string(1, letter);
  return out + '\'';
}

std::size_t columns_of(std::string_view text) {
  // `wcwidth` uses the thread's locale. Non-ASCII text needs a UTF-8 locale,
  // regardless of the user's.
  static const auto utf8 = newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  const auto before = uselocale(utf8);
  const auto whole = to_utf8(text);
  std::size_t sum = 0;
  for (std::string_view rest = whole; !rest.empty();) {
    const auto [code, length] = first_code_point(rest);
    const int known = wcwidth(static_cast<wchar_t>(code));
    sum += known < 0 ? 1 : static_cast<std::size_t>(known);
    rest.remove_prefix(length);
  }
  uselocale(before);
  return sum;
}

bool natural_less(std::string_view one, std::string_view other) {
  const auto digits = [](std::string_view text) {
    return std::min(text.find_first_not_of("0123456789"), text.size());
  };
  while (!one.empty() && !other.empty()) {
    const auto left = digits(one);
    const auto right = digits(other);
    if (left != 0 && right != 0 && left != right)
      return left < right;
    const auto length = std::max<std::size_t>(std::min(left, right), 1);
    if (const auto order = one.substr(0, length) <=> other.substr(0, length);
        order != 0)
      return order < 0;
    one.remove_prefix(length);
    other.remove_prefix(length);
  }
  return !other.empty();
}

text_table sorted(text_table table) {
  std::ranges::sort(table.rows, [](const auto& one, const auto& other) {
    return std::ranges::lexicographical_compare(one, other, natural_less);
  });
  return table;
}

std::string as_table(const text_table& from) {
  std::vector<std::vector<std::string>> lines{from.names};
  for (const auto& row : from.rows) {
    auto& line = lines.emplace_back();
    for (const auto& cell : row)
      line.push_back(printable(cell));
  }
  std::vector<std::size_t> widths(from.names.size());
  for (const auto& line : lines)
    for (std::size_t i = 0; i < widths.size(); ++i)
      widths[i] = std::max(widths[i], columns_of(line[i]));
  std::string out;
  for (const auto& line : lines) {
    for (std::size_t i = 0; i + 1 < widths.size(); ++i)
      out += line[i] + std::string(widths[i] + 2 - columns_of(line[i]), ' ');
    out += line.back() + '\n';
  }
  return out;
}

std::string as_json(const text_table& from) {
  std::string out = "[";
  for (const auto& row : from.rows) {
    out += out.size() > 1 ? ",\n {" : "\n {";
    for (std::size_t i = 0; i < row.size(); ++i) {
      out += i == 0 ? "" : ",";
      out += json_string(from.names[i]) + ':' + value_of(from, i, row[i]);
    }
    out += '}';
  }
  return out + (from.rows.empty() ? "]\n" : "\n]\n");
}

std::string as_yaml(const text_table& from) {
  std::string out = from.rows.empty() ? "[]\n" : "";
  for (const auto& row : from.rows)
    for (std::size_t i = 0; i < row.size(); ++i) {
      out += i == 0 ? "- " : "  ";
      out += from.names[i] + ": " + value_of(from, i, row[i]) + '\n';
    }
  return out;
}

} // namespace muster::ctl
